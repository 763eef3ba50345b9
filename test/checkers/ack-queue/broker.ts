/** An in-memory broker with at-least-once delivery, and faulty variants of it. */

import type { Delivery } from '#checkers/ack-queue/operations';
import type { Invocation } from '#packages/core/history/operation';

/** Each bug, and the anomaly that must reveal it. */
export const bugs = {
  'drops messages': 'lost',
  'forgets deliveries': 'not-redelivered',
  'takes a nack for an ack': 'not-redelivered',
  'acknowledges cumulatively': 'not-redelivered',
  'misroutes messages': 'unexpected',
  'ignores acks': 'redelivered-after-ack',
  'stops delivering new messages': 'stalled-delivery',
} as const;

const redeliveryMs = 1000;

export class Broker {
  nowMs = 0;
  readonly #bug: keyof typeof bugs | undefined;
  /** By queue and value: when the message is next available. */
  readonly #queues = new Map<unknown, Map<number, number>>();
  /** The message of each receipt. */
  readonly #receipts = new Map<string, number>();

  constructor(bug?: keyof typeof bugs) {
    this.#bug = bug;
  }

  #queue(key: unknown): Map<number, number> {
    const queue = this.#queues.get(key) ?? new Map();
    this.#queues.set(key, queue);
    return queue;
  }

  invoke({ f, key, value }: Invocation): unknown {
    if (f === 'receive') return this.#receive(this.#queue(key), Number(value));
    if (f === 'enqueue') this.#enqueue(key, value as number);
    else
      for (const [, receipt] of value as Delivery[])
        this.#reply(f, this.#queue(key), this.#receipts.get(receipt) as number);
    return undefined;
  }

  #enqueue(key: unknown, value: number): void {
    if (this.#bug === 'stops delivering new messages' && value > 100) return;
    const bug = value % 20 === 0 ? this.#bug : undefined;
    if (bug === 'misroutes messages') this.#queue('q0').set(value, 0);
    if (bug !== 'drops messages') this.#queue(key).set(value, 0);
  }

  #receive(queue: Map<number, number>, count: number): Delivery[] {
    const due = queue.entries().filter(([, atMs]) => atMs <= this.nowMs);
    return [...due.take(count)].map(([value]) => {
      if (this.#bug === 'forgets deliveries') queue.delete(value);
      else queue.set(value, this.nowMs + redeliveryMs);
      const receipt = `r${this.#receipts.size}`;
      this.#receipts.set(receipt, value);
      return [value, receipt];
    });
  }

  #reply(f: string, queue: Map<number, number>, value: number): void {
    if (this.#bug === 'ignores acks' && value === 20) return;
    if (f === 'ack' || this.#bug === 'takes a nack for an ack') queue.delete(value);
    else if (queue.has(value)) queue.set(value, 0);
    if (f !== 'ack' || this.#bug !== 'acknowledges cumulatively') return;
    for (const older of queue.keys()) if (older < value) queue.delete(older);
  }
}
