/**
 * Reconstructs messages between real nodes, where the traces show both the send and the receipt.
 */

import type { MessageEndOf } from '../consensus/message-ends.ts';
import type { SimEvent, Traced } from '../sim/index.ts';

interface Sent {
  readonly from: string;
  readonly atNs: number;
}

/** Delays each send until the write that it depends on is durable. */
class Outbox {
  readonly #durable = new Map<string, number>();
  #waiting: {
    readonly node: string;
    readonly after: number;
    readonly send: (atNs: number) => void;
  }[] = [];

  post(node: string, after: number, nowNs: number, send: (atNs: number) => void): void {
    if ((this.#durable.get(node) ?? 0) >= after) send(nowNs);
    else this.#waiting.push({ node, after, send });
  }

  isDurable(node: string, sequence: number, nowNs: number): void {
    this.#durable.set(node, sequence);
    const isReady = (one: { node: string; after: number }): boolean =>
      one.node === node && one.after <= sequence;
    for (const { send } of this.#waiting.filter(isReady)) send(nowNs);
    this.#waiting = this.#waiting.filter((one) => !isReady(one));
  }
}

/** `traced` must be in time order. Messages without a traced receipt are omitted. */
export function messagesIn(traced: readonly Traced[], endOf: MessageEndOf): SimEvent[] {
  const sent = new Map<string, Sent>();
  const outbox = new Outbox();
  const events: SimEvent[] = [];
  let id = 0;
  for (const event of traced) {
    const { node, timeNs } = event;
    if (event.ev === 'durable') outbox.isDurable(node, event.sequence, timeNs);
    const found = endOf(event);
    if (found === undefined) continue;
    if (found.end === 'sent') {
      const after = 'afterDurable' in event ? event.afterDurable : 0;
      outbox.post(node, after, timeNs, (atNs) => sent.set(found.key, { from: node, atNs }));
      continue;
    }
    const begin = sent.get(found.key);
    if (begin === undefined || begin.from === node) continue;
    id += 1;
    const ends = { id, from: begin.from, to: node };
    const term = 'term' in event ? { term: event.term } : {};
    events.push(
      { kind: 'sent', timeNs: begin.atNs, message: found.message, ...ends, ...term },
      { kind: 'delivered', timeNs, ...ends },
    );
  }
  return events;
}
