/**
 * Delivers messages to a node a second time, after their context has ended. A random delay seldom
 * ends at a moment at which a stale message does harm. So the messages that once had an effect are
 * kept, across restarts too, and arrive when the node could mistake them for new ones.
 */

import { happens, mix } from '../../../sim/mix.ts';

/** What the node did in the step in which it handled a message. */
export type Consequence = 'response' | 'role' | 'snapshot' | 'write';

/** By occasion: how many messages with each consequence arrive again. */
const releases = {
  request: { response: 4 },
  role: { role: 2 },
  start: { write: 2, snapshot: 1 },
  apply: { write: 1, snapshot: 1 },
} as const satisfies Record<string, Partial<Record<Consequence, number>>>;

/** A moment at which kept messages are delivered again. */
export type Occasion = keyof typeof releases;

/** For each consequence. A further message replaces a random one. */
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
  /** In this step. Each counts once, or duplicates that cause further ones could multiply. */
  readonly #occasions = new Set<Occasion>();
  #draws = 0;

  constructor(key: number) {
    this.#key = key;
  }

  arrived(message: Message): void {
    this.#arrived.push(message);
  }

  /** The effects from now on are those of the messages that have arrived. */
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

  /** The messages that arrive again. `rate`: the fraction of occasions that have any. */
  dueAt(occasion: Occasion, rate: number): readonly Message[] {
    if (this.#occasions.has(occasion)) return [];
    this.#occasions.add(occasion);
    if (!happens(rate, this.#draw(), 0)) return [];
    return Object.entries(releases[occasion]).flatMap(([consequence, count]) => {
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
