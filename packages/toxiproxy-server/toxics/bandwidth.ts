/**
 * bandwidth: at most `rate` KB/s (1 KB = 1000 bytes) per connection and direction, in chunks of at
 * most 100 ms. Rate 0 holds back all data and the end of the stream until the toxic is removed.
 *
 * An extension: toxics with the same name that begins with `shared-` divide one rate among all
 * their connections, on all proxies.
 */

import { limits } from '../limits.ts';
import type { Attributes, Behaviour, ToxicKind } from '../toxic.ts';
import { waitForever } from '../toxic.ts';

type Name = 'rate';

const chunkMs = 100;

export const sharedPrefix = 'shared-';

/**
 * By name of a shared toxic: when the chunks that were queued so far will have been sent. A new
 * toxic starts with an empty queue.
 */
const channels = new Map<string, number>();

function create(attributes: Attributes<Name>, _: unknown, name = ''): Behaviour {
  const freeAtMs = name.startsWith(sharedPrefix) ? channels : new Map<string, number>();
  /**
   * The time slot reserved for the pending chunk. Reserving one chunk at a time serves the
   * connections round-robin.
   */
  let slot: { readonly startMs: number; endMs: number } | undefined;
  return {
    onChunk(head, nowMs) {
      // KB/s is the same number as bytes per ms.
      const { rate } = attributes;
      if (rate === 0) {
        freeAtMs.set(name, nowMs);
        slot = undefined;
        return waitForever;
      }
      if (slot === undefined) {
        const earliestMs = Math.max(head.enteredMs, nowMs - limits.bandwidthCatchUpMs);
        const startMs = Math.max(freeAtMs.get(name) ?? 0, earliestMs);
        slot = { startMs, endMs: startMs };
        freeAtMs.set(name, startMs);
      }
      const bytes = Math.min(head.data.length, rate * chunkMs);
      const dueMs = slot.startMs + bytes / rate;
      // The rate may have changed since the slot was reserved.
      freeAtMs.set(name, (freeAtMs.get(name) ?? slot.endMs) - slot.endMs + dueMs);
      slot.endMs = dueMs;
      if (nowMs < dueMs) return { kind: 'wait', untilMs: dueMs };
      slot = undefined;
      return { kind: 'pass', bytes };
    },
    onEnd: () => (attributes.rate === 0 ? waitForever : { kind: 'pass' }),
  };
}

export const bandwidth: ToxicKind<Name> = {
  type: 'bandwidth',
  attributes: ['rate'],
  needsRoom: true,
  heldBytes: limits.heldBytes,
  onRemove: 'flush',
  create,
  onAdd: (name) => void channels.delete(name),
};
