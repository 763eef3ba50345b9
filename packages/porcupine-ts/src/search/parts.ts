/**
 * The dictionary of string fragments (parts) that are put or appended. It matches them inside a
 * longer string without creating substrings.
 */

import { at, finish, ints } from './ints.ts';

export const none = -1;

/** With more distinct lengths, matching costs more than the general search. */
const maxLengths = 24;
/** FNV-1a over UTF-16 units. */
const offsetBasis = 0x811c9dc5;
const prime = 0x01000193;

/**
 * An open-addressing hash table. The hash is incremental, so one pass tries all lengths. `partAt`
 * compares only hashes, so its caller must verify the result.
 */
export class Parts {
  readonly texts: string[] = [];
  /** Per part: the effect that puts it, and the one that appends it. */
  readonly puts: Int32Array;
  readonly appends: Int32Array;
  readonly #hashes: Int32Array;
  /** A part's id plus one; 0 marks an empty cell. */
  readonly #cells: Int32Array;
  /** The distinct lengths, capped at `maxLengths` + 1. */
  readonly #lengths: number[] = [];

  constructor(capacity: number) {
    this.puts = ints(capacity).fill(none);
    this.appends = ints(capacity).fill(none);
    this.#hashes = ints(capacity);
    // A power of two, for a load factor of at most one half.
    this.#cells = ints(2 << (32 - Math.clz32(capacity)));
  }

  /** Interns a part and returns its id. */
  add(text: string): number {
    const hash = extendHash(offsetBasis, text, 0, text.length);
    const mask = this.#cells.length - 1;
    let cell = finish(hash) & mask;
    for (; at(this.#cells, cell) !== 0; cell = (cell + 1) & mask) {
      const part = at(this.#cells, cell) - 1;
      if (at(this.#hashes, part) === hash && this.texts[part] === text) return part;
    }
    const part = this.texts.push(text) - 1;
    this.#hashes[part] = hash;
    this.#cells[cell] = part + 1;
    const isKnown = this.#lengths.includes(text.length) || this.#lengths.length > maxLengths;
    if (!isKnown) this.#lengths.push(text.length);
    return part;
  }

  /**
   * True only if the parts form a prefix code with few distinct lengths. If so, `partAt` is valid
   * until the next `add`.
   */
  isPrefixFree(): boolean {
    this.#lengths.sort((a, b) => a - b);
    if (this.#lengths[0] === 0 || this.#lengths.length > maxLengths) return false;
    return this.texts.every((text) => this.partAt(text, 0, text.length) === none);
  }

  /** The part shorter than `below` whose hash matches at `start`, or `none`. */
  partAt(whole: string, start: number, below = Infinity): number {
    let hash = offsetBasis;
    let done = start;
    for (const length of this.#lengths) {
      const end = start + length;
      if (length >= below || end > whole.length) return none;
      hash = extendHash(hash, whole, done, end);
      done = end;
      const part = this.#findByHash(hash, length);
      if (part !== none) return part;
    }
    return none;
  }

  #findByHash(hash: number, length: number): number {
    const mask = this.#cells.length - 1;
    for (let cell = finish(hash) & mask; at(this.#cells, cell) !== 0; cell = (cell + 1) & mask) {
      const part = at(this.#cells, cell) - 1;
      if (at(this.#hashes, part) === hash && this.texts[part]?.length === length) return part;
    }
    return none;
  }
}

function extendHash(hash: number, text: string, start: number, end: number): number {
  let grown = hash;
  for (let i = start; i < end; i += 1) grown = Math.imul(grown ^ text.charCodeAt(i), prime);
  return grown;
}
