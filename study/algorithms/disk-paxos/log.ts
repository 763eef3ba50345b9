/**
 * The in-memory log, indexed by slot. A prefix is discarded once a snapshot covers it or it is no
 * longer needed.
 */

import type { Entry } from './messages.ts';

export class SlotLog<Command> {
  /** The last discarded slot. */
  #offset = 0;
  #lastTerm = 0;
  #entries: Entry<Command>[] = [];

  get offset(): number {
    return this.#offset;
  }

  get last(): number {
    return this.#offset + this.#entries.length;
  }

  /** The ballot in which the last command was proposed. */
  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#lastTerm;
  }

  at(slot: number): Entry<Command> | undefined {
    return this.#entries[slot - this.#offset - 1];
  }

  /** Up to `count` entries after slot `after`. */
  from(after: number, count: number): readonly Entry<Command>[] {
    const begin = after - this.#offset;
    return this.#entries.slice(begin, begin + count);
  }

  push(entry: Entry<Command>): void {
    this.#entries.push(entry);
  }

  /** Truncates the log after this slot. */
  cut(last: number): void {
    this.#entries.length = last - this.#offset;
  }

  /**
   * Discards entries up to this slot, but only once they make up most of the log, to amortize the
   * copy.
   */
  forget(slot: number): void {
    const count = slot - this.#offset;
    if (2 * count <= this.#entries.length) return;
    this.#lastTerm = this.at(slot)?.term ?? this.#lastTerm;
    this.#entries = this.#entries.slice(count);
    this.#offset = slot;
  }

  /** Resets the log to start after a snapshot. */
  restart(slot: number, term: number): void {
    this.#offset = slot;
    this.#lastTerm = term;
    this.#entries = [];
  }
}
