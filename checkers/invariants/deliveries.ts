/**
 * Classifies the entries and snapshots that a state machine has rejected. Only the node knows
 * whether its indices must be consecutive. What preceded a rejection tells its causes apart.
 */

import { getOrCreate } from '#packages/core/maps';
import { invariantName } from './facts.ts';
import type { LogEvent, Matched } from './log-event.ts';

const entryOrder = invariantName('I21');
const snapshotOrigin = invariantName('I33');

export const isOfDelivery = (invariant: string): boolean =>
  invariant === entryOrder || invariant === snapshotOrigin;

export const rejectionPrefix = 'event: the state machine rejected ';

/** The event of a line that Dissent has printed for a rejection. */
export function rejectionIn(line: string): Matched | undefined {
  if (!line.startsWith(rejectionPrefix)) return undefined;
  if (line.endsWith('a foreign snapshot')) return { ev: 'snapshotRejected', line };
  const [, index, expected] = /index (\d+), and expected (\d+)$/.exec(line) ?? [];
  return expected === undefined ? undefined : { ev: 'entryRejected', line, index, expected };
}

export interface Rejection {
  readonly name: string;
  readonly variant: string;
  readonly explanation: string;
  /** The last deliveries and restarts of the node, and then the rejection. */
  readonly events: readonly LogEvent[];
}

const citedMax = 2;

/** A snapshot that directly follows the event `started` comes from the node's own disk. */
const isOfStart = ({ ev, seq }: LogEvent): boolean =>
  ev === 'started' || (ev !== 'apply' && seq === 2);

/** An event of a `Rejection` in words, which follow the name of its node. */
export function deliveryText(event: LogEvent): string {
  const { ev, index, expected } = event;
  if (ev === 'started') return 'restarted';
  if (ev === 'apply') return `delivered index ${index}`;
  if (ev === 'entryRejected') return `delivered index ${index}, but ${expected} was due`;
  const snapshot = index === undefined ? 'a foreign snapshot' : `a snapshot of index ${index}`;
  return `${isOfStart(event) ? 'recovered' : 'delivered'} ${snapshot}`;
}

/** Returns the ends of the variant and of the explanation. */
function circumstances(recent: readonly LogEvent[]): readonly [string, string] {
  const [before, last] = [recent.at(-2), recent.at(-1)];
  if (last === undefined || last.ev === 'apply') return ['', ''];
  if (isOfStart(last)) return [' after a restart', ', as its first entry after a restart'];
  return Number(last.index) < Number(before?.index)
    ? [' after a rollback', `, after a snapshot set it back from index ${before?.index}`]
    : [' after a snapshot', ', after a snapshot'];
}

function rejectedEntry(event: LogEvent, recent: readonly LogEvent[]): Rejection {
  const { node, index, expected } = event;
  const [variant, text] = circumstances(recent);
  return {
    name: entryOrder,
    variant: `${Number(index) > Number(expected) ? 'gap' : 'repetition'}${variant}`,
    explanation: `${node} gave its state machine index ${index} instead of ${expected}${text}`,
    events: [...recent, event],
  };
}

function rejectedSnapshot(event: LogEvent, recent: readonly LogEvent[]): Rejection {
  const verb = isOfStart(event) ? 'recovered' : 'delivered';
  return {
    name: snapshotOrigin,
    variant: verb,
    explanation: `${event.node} ${verb} a snapshot that no state machine has taken`,
    events: [...recent, event],
  };
}

export class Deliveries {
  /** By node: its last entries, snapshots and restarts. */
  readonly #recent = new Map<string, LogEvent[]>();

  observe(event: LogEvent): Rejection | undefined {
    const { ev, node, isEffect, incarnation } = event;
    if (ev === 'entryRejected') return rejectedEntry(event, this.#recent.get(node) ?? []);
    if (ev === 'snapshotRejected') return rejectedSnapshot(event, this.#recent.get(node) ?? []);
    const isDelivery = isEffect && (ev === 'apply' || ev === 'snapshotInstalled');
    if (isDelivery || (ev === 'started' && incarnation > 1)) {
      const recent = getOrCreate(this.#recent, node, () => []);
      if (recent.push(event) > citedMax) recent.shift();
    }
    return undefined;
  }
}
