/**
 * Checks a stack with unique values in O(n log n), by decrease and conquer (Lee and Mathur 2025).
 *
 * A value whose push and pop overlap can be pushed and popped back to back, so it is set aside. The
 * others have zones (see `lifetimes.ts`), and overlapping zones form independent components. Each
 * component needs a bottom value, pushed before its first zone starts and popped after its last
 * zone ends. Any value whose intervals allow that will do (exchange argument in
 * docs/algorithms.md); if there is none, the history is illegal. Remove the bottom and recurse on
 * the rest.
 */

import { partitionPoint } from '../partition-point.ts';
import { at } from '../search/ints.ts';
import { coveredBy, coveringChain, type Gap, gaps, valuesWithZones } from './gaps.ts';
import { end, type Lifetimes, none, operationsOf } from './lifetimes.ts';
import type { BufferVerdict } from './queue.ts';
import { sortByTimes, type Timeline } from './timeline.ts';
import { CountdownTree, MinTree } from './trees.ts';

type Step =
  /** Order the remaining values in this index range. */
  | { readonly kind: 'component'; readonly from: number; readonly to: number }
  | { readonly kind: 'pop'; readonly index: number };

type Nested =
  /** Pushes (value + 1) and pops (-value - 1). */
  | { readonly kind: 'tour'; readonly tour: readonly number[] }
  /** Values that cannot be nested. */
  | { readonly kind: 'conflict'; readonly values: readonly number[] };

class Nesting {
  readonly #t: Timeline;
  readonly #l: Lifetimes;
  /**
   * The values with a zone, sorted by its start. The trees use the same indices, and ignore removed
   * values.
   */
  readonly #values: Int32Array;
  /** The start of each zone. */
  readonly #zoneStart: MinTree;
  /** The end of each zone, negated. */
  readonly #lastEnd: MinTree;
  /** The call of each push that is still too late for the bottom of its component. */
  readonly #notCalled: MinTree;
  /** The return of the pop, negated, for values whose push is early enough for the bottom. */
  readonly #lastReturn: MinTree;
  /** How many other zones contain the start of each zone; 0 starts a component. */
  readonly #cover: CountdownTree;

  constructor(t: Timeline, l: Lifetimes, values: Int32Array) {
    this.#t = t;
    this.#l = l;
    this.#values = values;
    const tree = (number: (v: number) => number): MinTree => {
      t.checkBudget();
      return new MinTree(Float64Array.from(values, number));
    };
    this.#zoneStart = tree((v) => at(l.putReturn, v));
    this.#lastEnd = tree((v) => -at(l.takeCall, v));
    this.#notCalled = tree((v) => at(l.putCall, v));
    this.#lastReturn = tree(() => Infinity);
    this.#cover = new CountdownTree(this.#counts());
    t.checkBudget();
  }

  order(): Nested {
    const tour: number[] = [];
    const open: Step[] = this.#split(0, this.#values.length);
    for (let step = open.pop(); step !== undefined; step = open.pop()) {
      this.#t.tick();
      if (step.kind === 'pop') {
        tour.push(-this.#value(step.index) - 1);
        continue;
      }
      const { from, to } = step;
      const bottom = this.#bottom(from, to);
      if (bottom < 0) return { kind: 'conflict', values: this.#conflict(from, to) };
      tour.push(this.#value(bottom) + 1);
      open.push({ kind: 'pop', index: bottom });
      this.#remove(bottom);
      for (const part of this.#split(from, to)) open.push(part);
    }
    return { kind: 'tour', tour };
  }

  #value(index: number): number {
    return at(this.#values, index);
  }

  /** The initial values of `#cover`. */
  #counts(): Int32Array {
    const counts = new Int32Array(this.#values.length + 1);
    for (let index = 0; index < this.#values.length; index += 1) {
      this.#t.tick();
      // Difference array: this zone contains the starts of later zones, up to its end.
      counts[index + 1] = at(counts, index + 1) + 1;
      const past = this.#firstFrom(at(this.#l.takeCall, this.#value(index)));
      counts[past] = at(counts, past) - 1;
    }
    for (let index = 1; index < counts.length; index += 1) {
      counts[index] = at(counts, index) + at(counts, index - 1);
    }
    return counts.subarray(0, this.#values.length);
  }

  /** The index of the first zone that starts at this time or later. */
  #firstFrom(time: number): number {
    return partitionPoint(this.#values.length, (i) => at(this.#l.putReturn, this.#value(i)) < time);
  }

  /** Splits the remaining values in this range into components, last first. */
  #split(from: number, to: number): Step[] {
    const first = this.#zoneStart.firstAtMost(end, from, to);
    if (first < 0) return [];
    this.#cover.disable(first);
    const starts = [first];
    let start = this.#cover.firstZero(first + 1, to);
    while (start >= 0) {
      this.#t.tick();
      this.#cover.disable(start);
      starts.push(start);
      start = this.#cover.firstZero(start + 1, to);
    }
    return starts
      .map((begin, k): Step => ({ kind: 'component', from: begin, to: starts[k + 1] ?? to }))
      .reverse();
  }

  /** The index of a possible bottom of this component, or -1. */
  #bottom(from: number, to: number): number {
    const begins = this.#zoneStart.get(from);
    for (;;) {
      this.#t.tick();
      const index = this.#notCalled.firstAtMost(begins, from, to);
      if (index < 0) break;
      this.#notCalled.set(index, Infinity);
      this.#lastReturn.set(index, -at(this.#l.takeReturn, this.#value(index)));
    }
    return this.#lastReturn.firstAtMost(this.#lastEnd.least(from, to), from, to);
  }

  #remove(index: number): void {
    for (const tree of [this.#zoneStart, this.#lastEnd, this.#notCalled, this.#lastReturn]) {
      tree.set(index, Infinity);
    }
    this.#cover.disable(index);
    const past = this.#firstFrom(at(this.#l.takeCall, this.#value(index)));
    this.#cover.decrement(index + 1, past);
  }

  /**
   * A chain of zones that spans the component. It has no bottom either, so it is a counterexample.
   */
  #conflict(from: number, to: number): readonly number[] {
    const others: number[] = [];
    for (let index = from + 1; index < to; index += 1) {
      this.#t.tick();
      if (this.#zoneStart.get(index) < Infinity) others.push(this.#value(index));
    }
    const first = this.#value(from);
    const ends = -this.#lastEnd.least(from, to);
    return [first, ...coveringChain(this.#t, this.#l, others, at(this.#l.takeCall, first), ends)];
  }
}

/** An operation and its linearization point. */
interface Timed {
  readonly i: number;
  readonly time: number;
}

/** Linearizes the values that have zones, with the empty takes in the gaps. */
function withGaps(
  t: Timeline,
  l: Lifetimes,
  tour: readonly number[],
  found: readonly Gap[],
): Timed[] {
  const order: Timed[] = [];
  let time = Number.NEGATIVE_INFINITY;
  let gap = 0;
  let depth = 0;
  const emit = (i: number, earliest: number): void => {
    time = Math.max(time, earliest);
    if (i !== none && time < end) order.push({ i, time });
  };
  const gapsUntil = (until: number): void => {
    for (; gap < found.length && (found[gap] as Gap).time < until; gap += 1) {
      emit((found[gap] as Gap).i, (found[gap] as Gap).time);
    }
  };
  for (const step of tour) {
    t.tick();
    const v = step > 0 ? step - 1 : -step - 1;
    if (step > 0) {
      // The bottom's own zone may begin later than the first one, but then there is no gap between
      // the two.
      if (depth === 0) gapsUntil(at(l.putReturn, v));
      depth += 1;
      emit(at(l.put, v), at(l.putCall, v));
    } else {
      depth -= 1;
      emit(at(l.take, v), at(l.takeCall, v));
    }
  }
  gapsUntil(Infinity);
  return order;
}

/** The values whose push and pop overlap, sorted by the start of the overlap. */
function zonelessValues(t: Timeline, l: Lifetimes): Int32Array {
  const values: number[] = [];
  for (let v = 0; v < l.count; v += 1) {
    t.tick();
    if (at(l.putReturn, v) >= at(l.takeCall, v)) values.push(v);
  }
  return sortByTimes(t, Int32Array.from(values), l.takeCall);
}

/** Exact for these lifetimes. */
export function decideStack(t: Timeline, l: Lifetimes): BufferVerdict {
  const found = gaps(t, l);
  if (found.kind === 'covered') {
    const { empty, values } = found;
    return { kind: 'illegal', conflict: coveredBy(l, empty, values), values };
  }
  const nested = new Nesting(t, l, valuesWithZones(t, l)).order();
  if (nested.kind === 'conflict') {
    const { values } = nested;
    return { kind: 'illegal', conflict: operationsOf(l, values), values };
  }
  const others = withGaps(t, l, nested.tour, found.gaps);
  const order: number[] = [];
  let k = 0;
  for (const v of zonelessValues(t, l)) {
    t.tick();
    for (; k < others.length && (others[k] as Timed).time <= at(l.takeCall, v); k += 1) {
      order.push((others[k] as Timed).i);
    }
    for (const i of operationsOf(l, [v])) order.push(i);
  }
  for (; k < others.length; k += 1) order.push((others[k] as Timed).i);
  return { kind: 'ok', order };
}
