/** A hash table that interns pairs of integers. */

import { at, finish, ints, mix } from './ints.ts';

const minPairs = 8;
/** A cell holds the pair and its id plus one; 0 marks an empty cell. */
const cellWords = 3;
const secondWord = 1;
const numberWord = 2;

/** Open addressing. */
export class PairTable {
  #cells: Int32Array;
  #mask: number;
  #size = 0;

  /** `pairs` is the initial capacity. */
  constructor(pairs = minPairs) {
    // A power of two, for a load factor of at most one half.
    const cells = 2 << (32 - Math.clz32(Math.max(minPairs, pairs) - 1));
    this.#cells = ints(cellWords * cells);
    this.#mask = cells - 1;
  }

  /** The pair's id. A new pair gets `fresh`, which must not be negative. */
  numberOf(first: number, second: number, fresh: number): number {
    const cell = this.#cell(first, second);
    const cells = this.#cells;
    const known = at(cells, cell + numberWord);
    if (known !== 0) return known - 1;
    cells[cell] = first;
    cells[cell + secondWord] = second;
    cells[cell + numberWord] = fresh + 1;
    this.#size += 1;
    if (this.#size * 2 > this.#mask + 1) this.#grow();
    return fresh;
  }

  /** The pair's cell, or the empty cell where it belongs. */
  #cell(first: number, second: number): number {
    const cells = this.#cells;
    const mask = this.#mask;
    let index = finish(mix(first, second)) & mask;
    for (;;) {
      const cell = cellWords * index;
      if (at(cells, cell + numberWord) === 0) return cell;
      if (at(cells, cell) === first && at(cells, cell + secondWord) === second) return cell;
      index = (index + 1) & mask;
    }
  }

  #grow(): void {
    const old = this.#cells;
    this.#mask = 4 * this.#mask + 3;
    this.#cells = ints(cellWords * (this.#mask + 1));
    for (let from = 0; from < old.length; from += cellWords) {
      if (at(old, from + numberWord) === 0) continue;
      const cell = this.#cell(at(old, from), at(old, from + secondWord));
      for (let i = 0; i < cellWords; i += 1) this.#cells[cell + i] = at(old, from + i);
    }
  }
}
