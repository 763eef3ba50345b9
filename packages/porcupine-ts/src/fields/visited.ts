/** The cache of configurations that a field search has visited. */

import { DominanceCache } from '../search/dominance-cache.ts';
import { quiescentPoints } from '../search/quiescence.ts';
import type { Board } from './board.ts';
import { Expiry } from './expiry.ts';
import type { Layout } from './layout.ts';
import type { Lookahead } from './lookahead.ts';
import { ConfigurationKey, firstWord } from './position.ts';

export class Visited {
  readonly #board: Board;
  readonly #layout: Layout;
  readonly #position: ConfigurationKey;
  readonly #seen: DominanceCache;
  readonly #expiry: Expiry;
  /** Quiescent points, computed at the first eviction. */
  #quiescentPoints: Int32Array | undefined;

  constructor(layout: Layout, lookaheads: readonly Lookahead[], board: Board) {
    const { problem: p } = layout;
    this.#board = board;
    this.#layout = layout;
    this.#position = new ConfigurationKey(lookaheads, board);
    const { length } = this.#position.words;
    this.#seen = new DominanceCache(length, board.supply.bits.length, p.required.length, p.tick);
    this.#expiry = new Expiry(layout, board.supply);
  }

  get bytes(): number {
    return this.#seen.bytes;
  }

  /** Whether a visited configuration dominates the board's. If not, records the board's. */
  covers(): boolean {
    this.#position.update();
    this.#expiry.update(this.#board.window.first);
    return this.#seen.covers(this.#position.words, this.#expiry.bits);
  }

  /** Evicts about half of the entries. */
  evict(): void {
    this.#quiescentPoints ??= quiescentPoints(this.#layout.problem);
    this.#seen.evict(firstWord, this.#quiescentPoints, this.#board.window.first);
  }
}
