/**
 * The set of linearized (placed) operations as a sliding window, with undo.
 *
 *     returns:   0   1   2   [3]   4   5   6
 *     placed:    x   x   x         x
 *     bits:                        1   0
 *
 * `first` (3) is the earliest-returning operation that is not placed. Here 4 is placed early, 5 is
 * open and 6 is not called yet. Only operations called before `first` returns can be placed next,
 * so `first` and one bit per open operation describe the whole set. Its size depends on the
 * concurrency, not on the length of the history (just-in-time linearization, Lowe 2017).
 */

import { at, ints } from './ints.ts';
import type { Problem } from './problem.ts';
import { slots } from './slots.ts';

type Intervals = Pick<
  Problem<unknown, unknown, unknown>,
  'required' | 'byCall' | 'call' | 'return' | 'tick'
>;

export class Window {
  /** The number of required operations; also the sentinel of the list. */
  readonly count: number;
  /** The first required operation that is not placed; `count` when all are. */
  first = 0;
  /** The return of `first`. Operations called earlier may be placed. */
  deadline = -1;
  /** Bits of the operations placed ahead of time, by slot. */
  readonly bits: Int32Array;
  /** A circular linked list of the open, unplaced operations in return order. */
  readonly next: Int32Array;
  /** 1 for placed operations; only read from `first` on. */
  readonly placed: Int32Array;
  readonly slot: Int32Array;
  /** Per required operation: its index in call order. */
  readonly callIndex: Int32Array;
  readonly #prev: Int32Array;
  readonly #p: Intervals;
  /** How many of `byCall` have been called before the deadline. */
  #called = 0;

  constructor(p: Intervals) {
    this.#p = p;
    this.count = p.required.length;
    const coloured = slots(p);
    this.slot = coloured.slot;
    this.bits = ints(Math.ceil(coloured.count / 32));
    p.tick();
    this.callIndex = ints(this.count);
    for (let i = 0; i < this.count; i += 1) this.callIndex[at(p.byCall, i)] = i;
    p.tick();
    this.next = ints(this.count + 1).fill(this.count);
    this.#prev = ints(this.count + 1).fill(this.count);
    this.placed = ints(this.count + 1);
    this.#advance();
  }

  /** The number of operations called so far, which `unplace` needs. */
  get mark(): number {
    return this.#called;
  }

  /** Places an operation that is in the list. */
  place(j: number): void {
    this.#unlink(j);
    this.placed[j] = 1;
    if (j !== this.first) {
      this.#flip(j);
      return;
    }
    let first = j + 1;
    while (at(this.placed, first) === 1) {
      this.#flip(first);
      first += 1;
    }
    this.first = first;
    this.#advance();
  }

  /** Undoes the latest `place(j)`. Pass `mark` and `first` from before that call. */
  unplace(j: number, mark: number, first: number): void {
    while (this.#called > mark) {
      this.#called -= 1;
      this.#unlink(at(this.#p.byCall, this.#called));
    }
    if (j === first) {
      for (let k = this.first - 1; k > first; k -= 1) this.#flip(k);
      this.first = first;
      this.deadline = at(this.#p.return, first);
    } else {
      this.#flip(j);
    }
    this.placed[j] = 0;
    this.next[at(this.#prev, j)] = j;
    this.#prev[at(this.next, j)] = j;
  }

  /** Opens everything called before the deadline of `first`. */
  #advance(): void {
    this.deadline = this.first < this.count ? at(this.#p.return, this.first) : -1;
    while (this.#called < this.count) {
      const j = at(this.#p.byCall, this.#called);
      if (at(this.#p.call, j) > this.deadline) return;
      this.#link(j);
      this.#called += 1;
    }
  }

  /** Later calls usually return later, so search from the tail. */
  #link(j: number): void {
    let before = at(this.#prev, this.count);
    while (before !== this.count && before > j) before = at(this.#prev, before);
    const after = at(this.next, before);
    this.next[before] = j;
    this.#prev[j] = before;
    this.next[j] = after;
    this.#prev[after] = j;
  }

  #unlink(j: number): void {
    this.next[at(this.#prev, j)] = at(this.next, j);
    this.#prev[at(this.next, j)] = at(this.#prev, j);
  }

  #flip(j: number): void {
    const slot = at(this.slot, j);
    const word = slot >> 5;
    this.bits[word] = at(this.bits, word) ^ (1 << (slot & 31));
  }
}
