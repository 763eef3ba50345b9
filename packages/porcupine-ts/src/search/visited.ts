/** Encodes the general search's configurations for the dominance cache of `dominance-cache.ts`. */

import { DominanceCache } from './dominance-cache.ts';
import { at, ints } from './ints.ts';
import type { Position } from './position.ts';
import type { Problem } from './problem.ts';
import { quiescentPoints } from './quiescence.ts';

/** The key is the window's `first`, the state, then the window's bits. */
const firstWord = 0;
const stateWord = 1;
const bitsWord = 2;

export class Visited {
  readonly #p: Problem<unknown, unknown, unknown>;
  readonly #seen: DominanceCache;
  readonly #key: Int32Array;
  /**
   * The dominance bits, of which fewer is better: optional operations used, then open operations
   * that cannot be hidden.
   */
  readonly #used: Int32Array;
  readonly #anyBlind: boolean;
  /** Computed at the first eviction. */
  #quiescentPoints: Int32Array | undefined;

  /** Valid only for positions that count the same optional classes. */
  constructor(p: Problem<unknown, unknown, unknown>, { window, supply }: Position) {
    this.#p = p;
    this.#anyBlind = p.blind.includes(1);
    this.#key = ints(bitsWord + window.bits.length);
    this.#used = ints(supply.bits.length + (this.#anyBlind ? window.bits.length : 0));
    this.#seen = new DominanceCache(this.#key.length, this.#used.length, window.count, p.tick);
  }

  get bytes(): number {
    return this.#seen.bytes;
  }

  /** Whether a visited configuration dominates this one. If not, records it. */
  covers(position: Position): boolean {
    const { bits, first } = position.window;
    const optional = position.supply.bits;
    this.#key[firstWord] = first;
    this.#key[stateWord] = position.state;
    for (let i = 0; i < bits.length; i += 1) this.#key[bitsWord + i] = at(bits, i);
    // A dirty configuration has fewer moves, so it counts as one more bit used.
    optional[0] = (at(optional, 0) & ~1) | (position.dirty ? 1 : 0);
    if (!this.#anyBlind) return this.#seen.covers(this.#key, optional);
    // Usually one or two words, for which a loop is faster than `set` or `fill`.
    for (let i = 0; i < optional.length; i += 1) this.#used[i] = at(optional, i);
    for (let i = optional.length; i < this.#used.length; i += 1) this.#used[i] = 0;
    if (position.window.mark > position.covered) this.#markExposed(position, optional.length);
    return this.#seen.covers(this.#key, this.#used);
  }

  /** Evicts about half of the entries, preferably from the sections before `first`. */
  evict(first: number): void {
    this.#quiescentPoints ??= quiescentPoints(this.#p);
    this.#seen.evict(firstWord, this.#quiescentPoints, first);
  }

  /** The state of every entry. The order is valid until the next change. */
  states(): Int32Array {
    return this.#seen.column(stateWord);
  }

  /** Replaces the state ids after they were compacted. */
  renumber(states: Int32Array): void {
    this.#seen.replaceColumn(stateWord, states);
  }

  /** Sets the bits of the open total operations that cannot be hidden (see `order.ts`). */
  #markExposed({ window: w, covered }: Position, from: number): void {
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      if (at(this.#p.total, at(this.#p.effect, j)) === 0) continue;
      if (at(w.callIndex, j) < covered) continue;
      const slot = at(w.slot, j);
      const word = from + (slot >> 5);
      this.#used[word] = at(this.#used, word) | (1 << (slot & 31));
    }
  }
}
