/**
 * Tracks the use of optional (indeterminate) operations.
 *
 * Those with the same effect form a class and are interchangeable, so only the number used matters,
 * and the earliest call goes first. Counting uses multiplies the configurations, and most histories
 * never exhaust a class. So every class starts with an unlimited supply. If a witness *overdraws* a
 * class, by using more than were called, that class becomes *counted* and the search restarts
 * (counterexample-guided abstraction refinement). A history that is illegal with an unlimited
 * supply is illegal.
 */

import { at, ints } from './ints.ts';
import type { Problem } from './problem.ts';

type Optional = Pick<
  Problem<unknown, unknown, unknown>,
  'classEffect' | 'classStart' | 'optional' | 'optionalCall'
>;

const noClasses: readonly number[] = [];

export class Supply {
  readonly classes: number;
  /** One bit per use of a counted class. Bit 0 is reserved for the search. */
  readonly bits: Int32Array;
  /** How often each class is used right now. */
  readonly #used: Int32Array;
  readonly #counted: Int32Array;
  /** First bit of each class. */
  readonly #firstBit: Int32Array;
  readonly #p: Optional;
  /** Classes overdrawn right now, in the order of use. */
  readonly #overdrawn: number[] = [];

  /** `counted` has a 1 for each class whose supply is limited. */
  constructor(p: Optional, counted: Int32Array) {
    this.#p = p;
    this.classes = p.classEffect.length;
    this.#used = ints(this.classes);
    this.#counted = counted;
    this.#firstBit = ints(this.classes);
    let bit = 1;
    for (let k = 0; k < this.classes; k += 1) {
      this.#firstBit[k] = bit;
      if (at(counted, k) === 1) bit += at(p.classStart, k + 1) - at(p.classStart, k);
    }
    this.bits = ints(Math.ceil(bit / 32));
  }

  /** The start of a counted class's range in `bits`. */
  firstBit(k: number): number {
    return at(this.#firstBit, k);
  }

  /** The exclusive end of that range. */
  endBit(k: number): number {
    const size = at(this.#p.classStart, k + 1) - at(this.#p.classStart, k);
    return at(this.#firstBit, k) + (at(this.#counted, k) === 1 ? size : 0);
  }

  /** True while some class is used more often than it was called. */
  get overdrawn(): boolean {
    return this.#overdrawn.length > 0;
  }

  overdrawnClasses(): readonly number[] {
    return this.overdrawn ? [...this.#overdrawn] : noClasses;
  }

  /** The earliest call in the class, by which classes are sorted. */
  firstCall(k: number): number {
    return at(this.#p.optionalCall, at(this.#p.classStart, k));
  }

  /**
   * The size of an uncounted class. Infinity for a counted one, which `available` already limits.
   */
  size(k: number): number {
    if (at(this.#counted, k) === 1) return Infinity;
    return at(this.#p.classStart, k + 1) - at(this.#p.classStart, k);
  }

  /** Whether another operation of the class can take effect before `deadline`. */
  available(k: number, deadline: number): boolean {
    return at(this.#counted, k) === 0 ? this.firstCall(k) < deadline : this.#hasUnused(k, deadline);
  }

  /**
   * The index in `operations` of the class's next unused member, or of its last if all are used.
   */
  nextOperation(k: number): number {
    const start = at(this.#p.classStart, k);
    const last = at(this.#p.classStart, k + 1) - 1;
    return at(this.#p.optional, Math.min(start + at(this.#used, k), last));
  }

  /** Returns whether this overdraws. */
  use(k: number, deadline: number): boolean {
    const overdraws = !this.#hasUnused(k, deadline);
    if (overdraws) this.#overdrawn.push(k);
    if (at(this.#counted, k) === 1) this.#flip(at(this.#firstBit, k) + at(this.#used, k));
    this.#used[k] = at(this.#used, k) + 1;
    return overdraws;
  }

  /** Undoes the latest `use(k)`, which returned `overdrew`. */
  unuse(k: number, overdrew: boolean): void {
    if (overdrew) this.#overdrawn.pop();
    this.#used[k] = at(this.#used, k) - 1;
    if (at(this.#counted, k) === 1) this.#flip(at(this.#firstBit, k) + at(this.#used, k));
  }

  #hasUnused(k: number, deadline: number): boolean {
    const next = at(this.#p.classStart, k) + at(this.#used, k);
    return next < at(this.#p.classStart, k + 1) && at(this.#p.optionalCall, next) < deadline;
  }

  #flip(bit: number): void {
    const word = bit >> 5;
    this.bits[word] = at(this.bits, word) ^ (1 << (bit & 31));
  }
}
