/**
 * An interval index over operations that append the same string, sorted by return. Finds those that
 * overlap a time span.
 */

import { partitionPoint } from '../partition-point.ts';
import { at, ints } from '../search/ints.ts';

export class IntervalIndex {
  readonly #operations: Int32Array;
  readonly #call: Int32Array;
  readonly #return: Int32Array;
  /** The earliest call in each suffix. */
  readonly #minCall: Int32Array;
  /** Union-find links to the next index that is not taken. */
  readonly #next: Int32Array;

  constructor(operations: readonly number[], call: Int32Array, returned: Int32Array) {
    this.#operations = Int32Array.from(operations);
    this.#call = call;
    this.#return = returned;
    this.#minCall = ints(operations.length);
    this.#next = Int32Array.from({ length: operations.length + 1 }, (_, index) => index);
    let least = Infinity;
    for (let index = operations.length - 1; index >= 0; index -= 1) {
      least = Math.min(least, at(call, at(this.#operations, index)));
      this.#minCall[index] = least;
    }
  }

  /** The operations that returned after `before` and were called before `after`. */
  between(before: number, after: number): readonly number[] {
    const found: number[] = [];
    for (
      let index = this.#firstReturningAfter(before);
      this.#hasCandidatesFrom(index, after);
      index += 1
    ) {
      const i = at(this.#operations, index);
      if (at(this.#call, i) < after) found.push(i);
    }
    return found;
  }

  /** Takes the first of those by return that is still free. */
  take(before: number, after: number): number | undefined {
    let index = this.#nextFree(this.#firstReturningAfter(before));
    while (this.#hasCandidatesFrom(index, after)) {
      const i = at(this.#operations, index);
      if (at(this.#call, i) < after) {
        this.#next[index] = index + 1;
        return i;
      }
      index = this.#nextFree(index + 1);
    }
    return undefined;
  }

  #hasCandidatesFrom(index: number, after: number): boolean {
    return index < this.#operations.length && at(this.#minCall, index) < after;
  }

  #nextFree(index: number): number {
    const next = this.#next;
    let found = index;
    while (at(next, found) !== found) {
      next[found] = at(next, at(next, found));
      found = at(next, found);
    }
    return found;
  }

  #firstReturningAfter(before: number): number {
    return partitionPoint(
      this.#operations.length,
      (i) => at(this.#return, at(this.#operations, i)) <= before,
    );
  }
}
