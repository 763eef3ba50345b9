/**
 * The configurations of the register beam search (`walk.ts`): the register's value, and the status
 * of each open operation.
 *
 * An open operation is pending, *done* (linearized) or *covered*. A write is covered if it could
 * already have taken effect unobserved, so it no longer has to be linearized, but still may be.
 */

import { at, grown, ints } from '../search/ints.ts';
import type { Open } from './open.ts';

/** Offsets of the header words, which precede the bitsets. */
export const valueWord = 0;
export const trailWord = 1;
/** 1 if the last step was not observed, so that an overwrite next would make it redundant. */
export const unobservedWord = 2;
export const setsStart = 3;

export function popCount(word: number): number {
  let bits = word - ((word >>> 1) & 0x55555555);
  bits = (bits & 0x33333333) + ((bits >>> 2) & 0x33333333);
  return Math.imul((bits + (bits >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

/**
 * A packed list of configurations. Each has `stride` words: the header, the done set, the covered
 * set, and a use count per optional class.
 */
export class Configurations {
  readonly stride: number;
  readonly #words: number;
  data: Int32Array<ArrayBuffer>;
  /** Heuristic costs; lower is more promising. */
  costs = new Float64Array(16);
  size = 0;

  constructor(words: number, classes: number) {
    this.#words = words;
    this.stride = setsStart + 2 * words + classes;
    this.data = ints(16 * this.stride);
  }

  /** The offset in `data` of a configuration's done set. Likewise for the next two. */
  done(index: number): number {
    return index * this.stride + setsStart;
  }

  covered(index: number): number {
    return index * this.stride + setsStart + this.#words;
  }

  used(index: number): number {
    return index * this.stride + setsStart + 2 * this.#words;
  }

  /** Appends a copy of a configuration from any list, and returns its index. */
  add(from: Configurations, index: number): number {
    const to = this.size;
    this.size = to + 1;
    this.#reserve();
    this.#copy(from, index, to);
    return to;
  }

  copyFrom(other: Configurations): void {
    this.size = 0;
    for (let i = 0; i < other.size; i += 1) this.add(other, i);
  }

  replace(to: number, from: Configurations, index: number): void {
    this.#copy(from, index, to);
  }

  remove(index: number): void {
    this.size -= 1;
    if (index !== this.size) this.#copy(this, this.size, index);
  }

  /** The index with the highest cost. */
  worst(): number {
    let worst = 0;
    for (let i = 1; i < this.size; i += 1) {
      if ((this.costs[i] as number) > (this.costs[worst] as number)) worst = i;
    }
    return worst;
  }

  #reserve(): void {
    this.data = grown(this.data, this.size * this.stride);
    if (this.costs.length >= this.size) return;
    const costs = new Float64Array(2 * this.size);
    costs.set(this.costs);
    this.costs = costs;
  }

  #copy(from: Configurations, index: number, to: number): void {
    const { data } = this;
    const target = to * this.stride;
    const source = index * this.stride;
    for (let i = 0; i < this.stride; i += 1) data[target + i] = at(from.data, source + i);
    this.costs[to] = from.costs[index] as number;
  }
}

/**
 * Whether every continuation of b[k] is one of a[i]: a has the same value, a superset of the reads
 * done, the same cas operations done, and every write equal or covered. Ignores optional
 * operations.
 */
export function dominates(
  open: Open,
  a: Configurations,
  i: number,
  b: Configurations,
  k: number,
): boolean {
  if (a.data[i * a.stride + valueWord] !== b.data[k * b.stride + valueWord]) return false;
  for (let w = 0; w < open.words; w += 1) {
    const doneA = at(a.data, a.done(i) + w);
    const doneB = at(b.data, b.done(k) + w);
    const coveredA = at(a.data, a.covered(i) + w);
    const coveredB = at(b.data, b.covered(k) + w);
    const differ = doneA ^ doneB;
    if ((doneB & ~doneA & at(open.reads, w)) !== 0) return false;
    if ((differ & at(open.swaps, w)) !== 0) return false;
    if ((((differ & at(open.writes, w)) | coveredB) & ~coveredA) !== 0) return false;
  }
  return true;
}
