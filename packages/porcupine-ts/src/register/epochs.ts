/**
 * Renames a value that is written repeatedly, where real time shows that its readers cannot confuse
 * the writes. More values then have a single writer, as `chains.ts` needs.
 *
 * For a write s of v, let D(s) be the earliest return of an operation that was called after s
 * returned and reads or writes another value. Operations called after D(s) cannot observe s. So v
 * is live from each write's call to its D, and during each of its reads. Every maximal live range
 * (epoch) gets a fresh name.
 */

import { at, ints } from '../search/ints.ts';
import { never } from '../search/problem.ts';
import { isCas, none, operationsPerCheck, type RegisterHistory } from './view.ts';

/**
 * For each suffix of the operations in call order: the earliest return, and the earliest that
 * involves a different value.
 */
class EarliestReturns {
  readonly #h: RegisterHistory;
  readonly #first: Int32Array;
  /** The value of the operation with the earliest return; `none` for a cas, which has two. */
  readonly #value: Int32Array;
  readonly #other: Int32Array;

  constructor(h: RegisterHistory) {
    this.#h = h;
    const { length } = h.byCall;
    this.#first = ints(length + 1).fill(never);
    this.#value = ints(length + 1).fill(none);
    this.#other = ints(length + 1).fill(never);
    for (let n = length - 1; n >= 0; n -= 1) {
      if (n % operationsPerCheck === 0) h.checkBudget();
      this.#add(n, at(h.byCall, n));
    }
  }

  /** The earliest return in this suffix of an operation that involves another value. */
  ofOthers(index: number, value: number): number {
    return at(at(this.#value, index) === value ? this.#other : this.#first, index);
  }

  #add(n: number, j: number): void {
    const { kind, from, to, return: returned } = this.#h;
    const value = at(kind, j) === isCas ? none : Math.max(at(from, j), at(to, j));
    const first = at(this.#first, n + 1);
    const held = at(this.#value, n + 1);
    const time = at(returned, j);
    const isFirst = time < first;
    this.#first[n] = isFirst ? time : first;
    this.#value[n] = isFirst ? value : held;
    const isOther = value !== held || value === none;
    const left = isFirst ? (isOther ? first : at(this.#other, n + 1)) : at(this.#other, n + 1);
    this.#other[n] = !isFirst && isOther ? Math.min(left, time) : left;
  }
}

/** All operations, starting with the virtual write of the initial value. */
function inCallOrder(h: RegisterHistory): Int32Array {
  const { byCall, call, count, required } = h;
  const optional = Array.from({ length: count - required }, (_, i) => required + i).sort(
    (a, b) => at(call, a) - at(call, b),
  );
  const all = ints(count + 1);
  all[0] = count;
  let next = 0;
  for (let n = 0; n < byCall.length; n += 1) {
    const j = at(byCall, n);
    for (; next < optional.length && at(call, optional[next] as number) < at(call, j); next += 1) {
      all[1 + n + next] = optional[next] as number;
    }
    all[1 + n + next] = j;
  }
  for (; next < optional.length; next += 1)
    all[1 + byCall.length + next] = optional[next] as number;
  return all;
}

/** D(s) for each write and cas. */
function visibilityEnds(h: RegisterHistory): Int32Array {
  const { byCall, call, to, count, required, return: returned } = h;
  const returns = new EarliestReturns(h);
  const end = ints(count + 1).fill(never);
  const endOf = (i: number, index: number): void => {
    if (at(to, i) !== none) end[i] = returns.ofOthers(index, at(to, i));
  };
  endOf(count, 0);
  let index = 0;
  for (let i = 0; i < required; i += 1) {
    while (index < byCall.length && at(call, at(byCall, index)) < at(returned, i)) index += 1;
    endOf(i, index);
  }
  return end;
}

/** The renamed history, which is linearizable iff the original is. */
export function splitEpochs(h: RegisterHistory): RegisterHistory {
  const end = visibilityEnds(h);
  const from = ints(h.count + 1).fill(none);
  const to = ints(h.count + 1).fill(none);
  /** Per value: its current name, and the end of that epoch. */
  const name = ints(h.values).fill(none);
  const until = ints(h.values).fill(none);
  let values = 0;
  const nameAt = (value: number, start: number, liveUntil: number): number => {
    if (start > at(until, value) || at(name, value) === none) {
      name[value] = values;
      values += 1;
    }
    until[value] = Math.max(at(until, value), liveUntil);
    return at(name, value);
  };
  for (const i of inCallOrder(h)) {
    const start = at(h.call, i);
    if (at(h.from, i) !== none) from[i] = nameAt(at(h.from, i), start, at(h.return, i));
    if (at(h.to, i) !== none) to[i] = nameAt(at(h.to, i), start, at(end, i));
  }
  return { ...h, from, to, values };
}
