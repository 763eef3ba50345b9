/** A hash map from fixed-length integer tuples to integers. */

import { at, finish, grown, ints, mix } from '../search/ints.ts';

const initialCells = 256;

export class IntTupleMap {
  readonly #keyWords: number;
  /** Each entry is its value followed by its key. */
  #entries = ints(initialCells);
  #count = 0;
  /** Open addressing. A cell holds an entry's index plus one, or 0 if it is empty. */
  #cells = ints(initialCells);

  constructor(keyWords: number) {
    this.#keyWords = keyWords;
  }

  get bytes(): number {
    return 4 * (this.#entries.length + this.#cells.length);
  }

  /** Returns 0 for a missing key. */
  get(key: Int32Array): number {
    const entry = at(this.#cells, this.#cellOf(key));
    return entry === 0 ? 0 : at(this.#entries, (entry - 1) * (this.#keyWords + 1));
  }

  set(key: Int32Array, value: number): void {
    const cell = this.#cellOf(key);
    const words = this.#keyWords + 1;
    const known = at(this.#cells, cell);
    if (known !== 0) {
      this.#entries[(known - 1) * words] = value;
      return;
    }
    const start = this.#count * words;
    this.#entries = grown(this.#entries, start + words);
    this.#entries[start] = value;
    for (let i = 0; i < this.#keyWords; i += 1) this.#entries[start + 1 + i] = at(key, i);
    this.#count += 1;
    this.#cells[cell] = this.#count;
    if (2 * this.#count > this.#cells.length) this.#grow();
  }

  /** The key's cell, or the empty cell where it belongs. */
  #cellOf(key: Int32Array, from = 0): number {
    let hash = 0;
    for (let i = 0; i < this.#keyWords; i += 1) hash = mix(hash, at(key, from + i));
    const mask = this.#cells.length - 1;
    let cell = finish(hash) & mask;
    for (; at(this.#cells, cell) !== 0; cell = (cell + 1) & mask) {
      if (this.#isAt(at(this.#cells, cell) - 1, key, from)) return cell;
    }
    return cell;
  }

  #isAt(entry: number, key: Int32Array, from: number): boolean {
    const start = entry * (this.#keyWords + 1) + 1;
    for (let i = 0; i < this.#keyWords; i += 1) {
      if (at(this.#entries, start + i) !== at(key, from + i)) return false;
    }
    return true;
  }

  #grow(): void {
    this.#cells = ints(this.#cells.length * 4);
    const words = this.#keyWords + 1;
    for (let entry = 0; entry < this.#count; entry += 1) {
      this.#cells[this.#cellOf(this.#entries, entry * words + 1)] = entry + 1;
    }
  }
}
