/**
 * A complete search for counters with several deltas and many indeterminate additions. Additions
 * commute, so it searches for subsets that explain each read, not for orders.
 *
 * It branches only when an operation returns that is not linearized yet: it applies that addition
 * alone, or a subset of the open additions that satisfies an open read. Optional additions are
 * tried last. docs/algorithms.md shows that this is complete.
 */

import type { Explanation } from '../explanation.ts';
import type { Operation } from '../operation.ts';
import { firstImpossible } from '../search/first-impossible.ts';
import { withIdle } from '../search/idle.ts';
import { at } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import type { Progress } from '../search/search.ts';
import type { SpecializedSearch } from '../search/specialized-search.ts';
import type { CounterView } from '../shape.ts';
import { type CounterViews, counterViews } from './counter-views.ts';
import { subsetsWithSum } from './subset-sums.ts';
import { events, operations, type Timeline, timeline } from './timeline.ts';

/** The estimated overhead of a cache entry, besides its key. */
const bytesPerConfiguration = 64;

/** The search state just before a return. */
interface Configuration {
  readonly position: number;
  readonly sum: number;
  /** Required additions that are called but not applied. */
  readonly open: readonly number[];
  /** Reads that are called but not linearized. */
  readonly waiting: readonly number[];
  /** The optional additions that are applied. */
  readonly used: readonly number[];
  /** The length of the linearization so far. */
  readonly ordered: number;
}

/** A configuration and its untried branches. The iterator yields undefined to pause. */
interface ChoicePoint {
  readonly config: Configuration;
  readonly branches: Iterator<readonly number[] | undefined>;
}

class SumSearch {
  steps = 0;
  readonly #t: Timeline;
  readonly #views: readonly CounterView[];
  readonly #events: Int32Array;
  /** Operations from this index on are optional. */
  readonly #until: number;
  /** 1 if no amount is negative, -1 if all are, else 0. */
  readonly #direction: number;
  /** The optional additions, in call order. */
  readonly #optional: readonly number[];
  readonly #order: number[] = [];
  readonly #choicePoints: ChoicePoint[] = [];
  readonly #visited = new Set<string>();
  #bytes = 0;
  /** Undefined while backtracking to the latest choice point. */
  #current: Configuration | undefined;

  /** Only the first `until` operations by return are required; later additions are optional. */
  constructor(t: Timeline, { views, initial }: CounterViews, until = t.required) {
    this.#t = t;
    this.#views = views;
    this.#events = events(t);
    this.#until = until;
    const deltas = views.flatMap((view) => (view.kind === 'add' ? [Math.sign(view.delta)] : []));
    const signs = new Set(deltas);
    this.#direction = signs.size === 1 ? (deltas[0] as number) : 0;
    this.#optional = Array.from({ length: t.count - until }, (_, k) => until + k)
      .filter((i) => this.#view(i).kind === 'add')
      .sort((a, b) => at(t.call, a) - at(t.call, b));
    this.#current = { position: 0, sum: initial, open: [], waiting: [], used: [], ordered: 0 };
  }

  /** After `ok`: the linearization, as timeline indices. */
  order(): readonly number[] {
    return this.#order;
  }

  run(steps: number, memoryLimitBytes: number): Progress {
    const end = this.steps + steps;
    while (this.steps < end) {
      this.steps += 1;
      this.#t.tick();
      if (this.#current !== undefined) {
        if (this.#advance(this.#current)) return 'ok';
        continue;
      }
      const point = this.#choicePoints.at(-1);
      if (point === undefined) return 'illegal';
      const branch = point.branches.next();
      if (branch.done === true) this.#choicePoints.pop();
      else if (branch.value !== undefined) this.#current = this.#after(point.config, branch.value);
      if (this.#bytes > memoryLimitBytes) this.#clearCache();
    }
    return 'paused';
  }

  #view(i: number): CounterView {
    return this.#views[at(this.#t.effect, i)] as CounterView;
  }

  #clearCache(): void {
    this.#visited.clear();
    this.#bytes = 0;
  }

  /**
   * Advances to the next return of an operation that is not linearized. Returns true at the end of
   * the history.
   */
  #advance(from: Configuration): boolean {
    const { count } = this.#t;
    let { sum, open, waiting, position } = from;
    this.#order.length = from.ordered;
    this.#current = undefined;
    for (; position < this.#events.length; position += 1) {
      this.steps += 1;
      const event = at(this.#events, position);
      const i = event < count ? event : event - count;
      if (event < 0 || i >= this.#until) continue;
      const view = this.#view(i);
      if (event >= count) {
        if (!open.includes(i) && !waiting.includes(i)) continue;
        const ordered = this.#order.length;
        this.#branch({ position, sum, open, waiting, used: from.used, ordered }, i);
        return false;
      }
      if (view.kind === 'add') open = [...open, i];
      else if (view.kind === 'nothing' || view.value === sum) this.#order.push(i);
      else if (this.#isPast(view.value, sum)) return false;
      else waiting = [...waiting, i];
    }
    return true;
  }

  /** Whether a monotonic counter has already passed this value. */
  #isPast(value: number, sum: number): boolean {
    return (value - sum) * this.#direction < 0;
  }

  #branch(config: Configuration, returning: number): void {
    const { position, open, waiting, used } = config;
    const key = `${position}:${open.join()}:${waiting.join()}:${used.join()}`;
    if (this.#visited.has(key)) return;
    this.#visited.add(key);
    this.#bytes += bytesPerConfiguration + 2 * key.length;
    this.#choicePoints.push({ config, branches: this.#branches(config, returning) });
  }

  /** Yields sets of additions that complete `returning` or satisfy a waiting read. */
  *#branches(config: Configuration, returning: number): Generator<readonly number[] | undefined> {
    const { open, sum, used, position } = config;
    const view = this.#view(returning);
    const found = new Set(config.waiting.map((i) => (this.#view(i) as { value: number }).value));
    let goals = [...found];
    if (this.#direction !== 0) {
      // A monotonic counter reaches the nearest value first.
      goals = goals.sort((a, b) => (a - b) * this.#direction).slice(0, 1);
    } else if (view.kind === 'read') {
      goals = [view.value, ...goals.filter((value) => value !== view.value)];
    }
    if (view.kind === 'add') yield [returning];
    const needed = open
      .filter((i) => i !== returning)
      .sort((a, b) => a - b)
      .map((id) => ({ id, delta: this.#delta(id), isOptional: false }));
    for (const goal of goals) yield* subsetsWithSum(needed, goal - sum, false);
    const optional = this.#optional
      .filter((i) => at(this.#t.call, i) < position && !used.includes(i))
      .map((id) => ({ id, delta: this.#delta(id), isOptional: true }));
    if (optional.length === 0) return;
    for (const goal of goals) yield* subsetsWithSum([...needed, ...optional], goal - sum, true);
  }

  #delta(i: number): number {
    const view = this.#view(i);
    return view.kind === 'add' ? view.delta : 0;
  }

  /** Applies the additions. Undefined if they overshoot a waiting read. */
  #after(from: Configuration, done: readonly number[]): Configuration | undefined {
    const sum = done.reduce((all, i) => all + this.#delta(i), from.sum);
    const value = (i: number): number => (this.#view(i) as { value: number }).value;
    if (from.waiting.some((i) => this.#isPast(value(i), sum))) return undefined;
    this.#order.length = from.ordered;
    for (const i of done) this.#order.push(i);
    for (const i of from.waiting) if (value(i) === sum) this.#order.push(i);
    const used = done.filter((i) => i >= this.#until);
    return {
      ...from,
      sum,
      open: from.open.filter((i) => !done.includes(i)),
      waiting: from.waiting.filter((i) => value(i) !== sum),
      used: used.length === 0 ? from.used : [...from.used, ...used].sort((a, b) => a - b),
      ordered: this.#order.length,
    };
  }
}

/** Adapts `SumSearch` to the interface that `check` schedules. */
export class SumDecision<State, Input, Output> implements SpecializedSearch<State, Input, Output> {
  readonly conflict = undefined;
  readonly #p: Problem<State, Input, Output>;
  readonly #t: Timeline;
  readonly #views: CounterViews;
  readonly #search: SumSearch;

  constructor(p: Problem<State, Input, Output>, t: Timeline, views: CounterViews) {
    this.#p = p;
    this.#t = t;
    this.#views = views;
    this.#search = new SumSearch(t, views);
  }

  get steps(): number {
    return this.#search.steps;
  }

  run(steps: number, memoryLimitBytes: number): Progress {
    return this.#search.run(steps, memoryLimitBytes);
  }

  linearization(): readonly Operation<Input, Output>[] {
    return withIdle(this.#p, operations(this.#p, this.#t, this.#search.order()), true);
  }

  explanation(): Explanation<State, Input, Output> {
    const { required, optional } = this.#p;
    return firstImpossible(this.#p, (until) => {
      const search = new SumSearch(this.#t, this.#views, until);
      return {
        run: (steps, memoryLimitBytes) => search.run(steps, memoryLimitBytes),
        order: () =>
          Int32Array.from(search.order(), (i) =>
            i < required.length ? at(required, i) : at(optional, i - required.length),
          ),
      };
    });
  }
}

/** Undefined unless the model is a counter whose sums are safe integers. */
export function sumDecision<State, Input, Output>(
  p: Problem<State, Input, Output>,
): SumDecision<State, Input, Output> | undefined {
  const { shape } = p.model;
  if (shape?.kind !== 'counter') return undefined;
  const t = timeline(p);
  const views = counterViews(p, t, shape);
  return views === undefined ? undefined : new SumDecision(p, t, views);
}
