/**
 * The fast path for counters. With a single delta it is exact and takes O(n log n), even with
 * indeterminate additions.
 *
 * Additions are linearized lazily: when they return, or when a returning read needs them. The
 * earliest return goes first, indeterminate ones last. This keeps the count minimal over all
 * linearizations (proof in docs/algorithms.md), so a read is illegal if it needs fewer additions
 * than are applied, or more than were called.
 *
 * With several deltas the problem is subset sum, which is NP-complete. Then only each read's bounds
 * are checked, and `sums.ts` searches.
 */

import { at } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import type { CounterShape, CounterView } from '../shape.ts';
import { counterViews } from './counter-views.ts';
import { Heap } from './heap.ts';
import { events, type Timeline } from './timeline.ts';
import type { ShapeVerdict } from './verdict.ts';

class UnitCounter {
  readonly order: number[] = [];
  readonly #t: Timeline;
  readonly #views: readonly CounterView[];
  readonly #initial: number;
  readonly #unit: number;
  readonly #placed: Uint8Array;
  /** Open additions that are not linearized yet. Optional ones have the highest indices. */
  readonly #open = new Heap();
  /** Open reads that are not linearized yet, by the number of additions that they observed. */
  readonly #waiting = new Map<number, number[]>();
  #applied = 0;

  constructor(t: Timeline, views: readonly CounterView[], initial: number, unit: number) {
    this.#t = t;
    this.#views = views;
    this.#initial = initial;
    this.#unit = unit;
    this.#placed = new Uint8Array(t.count);
  }

  call(i: number): void {
    const view = this.#view(i);
    if (view.kind === 'nothing') this.#place(i);
    else if (view.kind === 'add') this.#open.push(i);
    else {
      const additions = this.#additionsFor(view.value);
      if (additions === this.#applied) this.#place(i);
      else if (additions > this.#applied) {
        const list = this.#waiting.get(additions);
        if (list === undefined) this.#waiting.set(additions, [i]);
        else list.push(i);
      }
    }
  }

  /** Returns false if the operation cannot be linearized. */
  return(i: number): boolean {
    if (this.#placed[i] === 1) return true;
    const view = this.#view(i);
    if (view.kind !== 'read') {
      this.#add();
      return true;
    }
    const additions = this.#additionsFor(view.value);
    if (!(additions > this.#applied && additions <= this.#applied + this.#open.size)) return false;
    while (this.#applied < additions) this.#add();
    return true;
  }

  #view(i: number): CounterView {
    return this.#views[at(this.#t.effect, i)] as CounterView;
  }

  /** The number of additions that yields this value; NaN if there is none. */
  #additionsFor(value: number): number {
    const additions = (value - this.#initial) / this.#unit;
    return Number.isSafeInteger(additions) ? additions : Number.NaN;
  }

  #add(): void {
    const next = this.#open.pop();
    if (next === undefined) throw new Error('an addition that is not done is open');
    this.#place(next);
    this.#applied += 1;
    for (const reader of this.#waiting.get(this.#applied) ?? []) this.#place(reader);
    this.#waiting.delete(this.#applied);
  }

  #place(i: number): void {
    this.#placed[i] = 1;
    this.order.push(i);
  }
}

/**
 * Bounds each read by running sums of the positive and negative deltas called and returned so far.
 */
class Bounds {
  readonly #atCall = new Map<number, readonly [least: number, most: number]>();
  #calledUp = 0;
  #calledDown = 0;
  #returnedUp = 0;
  #returnedDown = 0;

  call(i: number, view: CounterView): void {
    if (view.kind === 'read') this.#atCall.set(i, [this.#returnedUp, this.#returnedDown]);
    if (view.kind !== 'add') return;
    this.#calledUp += Math.max(0, view.delta);
    this.#calledDown += Math.min(0, view.delta);
  }

  /** Returns false if a read lies outside the range that the concurrent additions allow. */
  return(i: number, view: CounterView, initial: number): boolean {
    if (view.kind === 'add') {
      this.#returnedUp += Math.max(0, view.delta);
      this.#returnedDown += Math.min(0, view.delta);
    }
    if (view.kind !== 'read') return true;
    const [least, most] = this.#atCall.get(i) ?? [0, 0];
    this.#atCall.delete(i);
    const change = view.value - initial;
    return least + this.#calledDown <= change && change <= most + this.#calledUp;
  }
}

function decideBounds(t: Timeline, views: readonly CounterView[], initial: number): ShapeVerdict {
  const bounds = new Bounds();
  const eventAt = events(t);
  for (let position = 0; position < eventAt.length; position += 1) {
    t.tick();
    const event = at(eventAt, position);
    if (event < 0) continue;
    const i = event < t.count ? event : event - t.count;
    const view = views[at(t.effect, i)] as CounterView;
    if (event < t.count) bounds.call(i, view);
    else if (!bounds.return(i, view, initial)) return { kind: 'illegal', blocked: i };
  }
  return { kind: 'unsuited' };
}

function decideUnit(t: Timeline, counter: UnitCounter): ShapeVerdict {
  const eventAt = events(t);
  for (let position = 0; position < eventAt.length; position += 1) {
    t.tick();
    const event = at(eventAt, position);
    if (event < 0) continue;
    if (event < t.count) counter.call(event);
    else if (!counter.return(event - t.count)) {
      return { kind: 'illegal', blocked: event - t.count, before: counter.order };
    }
  }
  return { kind: 'ok', order: counter.order };
}

export function decideCounter<State, Input, Output>(
  p: Problem<State, Input, Output>,
  t: Timeline,
  shape: CounterShape<Input, Output>,
): ShapeVerdict {
  const known = counterViews(p, t, shape);
  if (known === undefined) return { kind: 'unsuited' };
  const { initial, views, amounts } = known;
  if (amounts.size > 1) return decideBounds(t, views, initial);
  const [unit = 1] = amounts;
  return decideUnit(t, new UnitCounter(t, views, initial, unit));
}
