/**
 * Encodes a field search's configuration as a cache key, excluding the optional operations used.
 */

import { at, ints } from '../search/ints.ts';
import type { Board } from './board.ts';
import type { Outlook } from './outlook.ts';

/** The key is the window's `first`, the fields' states, then the window's bits. */
export const firstWord = 0;
const statesWord = 1;

export class Position {
  /** Valid after `note`. */
  readonly words: Int32Array;
  readonly #board: Board;
  readonly #outlooks: readonly Outlook[];

  constructor(outlooks: readonly Outlook[], board: Board) {
    this.#board = board;
    this.#outlooks = outlooks;
    this.words = ints(statesWord + outlooks.length + board.window.bits.length);
  }

  /** Encodes the board's current configuration. */
  note(): void {
    const { window, held } = this.#board;
    this.words[firstWord] = window.first;
    for (const [field, outlook] of this.#outlooks.entries()) {
      this.words[statesWord + field] = outlook.thatMatters(at(held, field));
    }
    this.words.set(window.bits, statesWord + held.length);
  }
}
