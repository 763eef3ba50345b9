/**
 * Delivers messages to a node a second time, long after the exchange to which they belonged. A
 * random delay seldom ends at a moment when a stale message does harm. So the messages that once
 * had an effect are kept, even across restarts, and arrive again when the node could mistake them
 * for new ones.
 */

import { happens, mix } from '../../../sim/mix.ts';

/** What the node did in the step in which it handled a message. */
export type Consequence = 'response' | 'role' | 'snapshot' | 'write';

/** For each occasion, how many of the kept messages of each consequence are delivered again. */
const redeliveryCounts = {
  request: { response: 4 },
  role: { role: 2 },
  start: { write: 2, snapshot: 1 },
  apply: { write: 1, snapshot: 1 },
} as const satisfies Record<string, Partial<Record<Consequence, number>>>;

/** A moment at which kept messages are delivered again. */
export type Occasion = keyof typeof redeliveryCounts;

/**
 * The maximum number of messages that are kept for each consequence. A further one replaces a
 * random one.
 */
const keptMax = 32;

export class LateDuplicates<Message> {
  readonly #key: number;
  readonly #kept: Record<Consequence, Message[]> = {
    response: [],
    role: [],
    snapshot: [],
    write: [],
  };
  #arrived: Message[] = [];
  #handled: readonly Message[] = [];
  /**
   * The occasions in this step. Each counts only once, or duplicates that cause further duplicates
   * could multiply.
   */
  readonly #occasions = new Set<Occasion>();
  #draws = 0;

  constructor(key: number) {
    this.#key = key;
  }

  arrived(message: Message): void {
    this.#arrived.push(message);
  }

  /**
   * Begins a step, whose consequences are attributed to the messages that arrived since the last
   * one.
   */
  beginStep(): void {
    this.#handled = this.#arrived;
    this.#arrived = [];
    this.#occasions.clear();
  }

  caused(consequence: Consequence): void {
    const kept = this.#kept[consequence];
    for (const message of this.#handled) {
      if (!kept.includes(message))
        kept[kept.length < keptMax ? kept.length : this.#draw() % keptMax] = message;
    }
  }

  /** Returns the messages to deliver again. `rate` is the share of occasions that get any. */
  dueAt(occasion: Occasion, rate: number): readonly Message[] {
    if (this.#occasions.has(occasion)) return [];
    this.#occasions.add(occasion);
    if (!happens(rate, this.#draw(), 0)) return [];
    return Object.entries(redeliveryCounts[occasion]).flatMap(([consequence, count]) => {
      const old = this.#kept[consequence as Consequence].filter(
        (message) => !this.#handled.includes(message),
      );
      const from = this.#draw() % Math.max(1, old.length);
      return [...old.slice(from), ...old.slice(0, from)].slice(0, count);
    });
  }

  #draw(): number {
    this.#draws += 1;
    return mix(this.#key, this.#draws);
  }
}
