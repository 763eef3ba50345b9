/**
 * Encodes a field search's configuration as a cache key, excluding the optional operations used.
 */

import { at, ints } from '../search/ints.ts';
import type { Board } from './board.ts';
import type { Lookahead } from './lookahead.ts';

/** The key is the window's `first`, the fields' states, then the window's bits. */
export const firstWord = 0;
const statesWord = 1;

export class ConfigurationKey {
  /** Valid after `update`. */
  readonly words: Int32Array;
  readonly #board: Board;
  readonly #lookaheads: readonly Lookahead[];

  constructor(lookaheads: readonly Lookahead[], board: Board) {
    this.#board = board;
    this.#lookaheads = lookaheads;
    this.words = ints(statesWord + lookaheads.length + board.window.bits.length);
  }

  /** Encodes the board's current configuration. */
  update(): void {
    const { window, states } = this.#board;
    this.words[firstWord] = window.first;
    for (const [field, lookahead] of this.#lookaheads.entries()) {
      this.words[statesWord + field] = lookahead.canonicalState(at(states, field));
    }
    this.words.set(window.bits, statesWord + states.length);
  }
}
