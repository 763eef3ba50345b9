/** The cache of configurations that a field search has visited. */

import { gates } from '../search/gates.ts';
import { Seen } from '../search/seen.ts';
import type { Board } from './board.ts';
import { Expiry } from './expiry.ts';
import type { Layout } from './layout.ts';
import type { Outlook } from './outlook.ts';
import { firstWord, Position } from './position.ts';

export class Tried {
  readonly #board: Board;
  readonly #layout: Layout;
  readonly #position: Position;
  readonly #seen: Seen;
  readonly #expiry: Expiry;
  /** Quiescent points, computed at the first eviction. */
  #gates: Int32Array | undefined;

  constructor(layout: Layout, outlooks: readonly Outlook[], board: Board) {
    const { problem: p } = layout;
    this.#board = board;
    this.#layout = layout;
    this.#position = new Position(outlooks, board);
    const { length } = this.#position.words;
    this.#seen = new Seen(length, board.supply.bits.length, p.required.length, p.tick);
    this.#expiry = new Expiry(layout, board.supply);
  }

  get bytes(): number {
    return this.#seen.bytes;
  }

  /** Whether a visited configuration dominates the board's. If not, records the board's. */
  covers(): boolean {
    this.#position.note();
    this.#expiry.note(this.#board.window.first);
    return this.#seen.covers(this.#position.words, this.#expiry.bits);
  }

  /** Evicts about half of the entries. */
  forget(): void {
    this.#gates ??= gates(this.#layout.problem);
    this.#seen.forget(firstWord, this.#gates, this.#board.window.first);
  }
}
