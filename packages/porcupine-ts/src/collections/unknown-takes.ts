/**
 * Assigns indeterminate takes to the values that they may have removed. Such a take is optional and
 * never returns, so assigning one only relaxes a value's constraints.
 */

import { partitionPoint } from '../partition-point.ts';
import { at } from '../search/ints.ts';
import { never } from '../search/problem.ts';
import { type Lifetimes, none, operationsOf } from './lifetimes.ts';
import { sortByTimes, type Timeline } from './timeline.ts';

/** Values that were definitely put, but have no known take. */
function untakenValues(t: Timeline, l: Lifetimes): number[] {
  const found: number[] = [];
  for (let v = 0; v < l.count; v += 1) {
    t.tick();
    if (at(l.take, v) === none) found.push(v);
  }
  return found;
}

/** Copies the lifetimes, with these takes assigned to these values. */
function withTakes(
  t: Timeline,
  l: Lifetimes,
  pairs: readonly (readonly [value: number, by: number])[],
): Lifetimes {
  const [take, takeCall, takeReturn] = [l.take.slice(), l.takeCall.slice(), l.takeReturn.slice()];
  for (const [v, i] of pairs) {
    t.tick();
    take[v] = i;
    takeCall[v] = Math.max(at(t.call, i), at(l.putCall, v));
    takeReturn[v] = never;
  }
  return { ...l, take, takeCall, takeReturn };
}

/** A constraint: every value put before `call` must be taken before `return`. */
interface Demand {
  readonly call: number;
  readonly return: number;
  readonly operations: readonly number[];
}

/** The constraints from taken values (by FIFO order) and from empty takes, sorted by `call`. */
function demands(t: Timeline, l: Lifetimes, required: number): readonly Demand[] {
  const found: Demand[] = [];
  for (let v = 0; v < l.count; v += 1) {
    t.tick();
    const j = at(l.take, v);
    if (j === none || j >= required) continue;
    const both = operationsOf(l, [v]);
    found.push({ call: at(l.putCall, v), return: at(l.takeReturn, v), operations: both });
  }
  for (const i of l.empties) {
    t.tick();
    found.push({ call: at(t.call, i), return: at(t.return, i), operations: [i] });
  }
  return found.sort((a, b) => {
    t.tick();
    return a.call - b.call;
  });
}

/** Maps the return time of a put to the applicable demand with the earliest deadline. */
function mostUrgent(t: Timeline, all: readonly Demand[]): (put: number) => Demand | undefined {
  const first: Demand[] = [];
  let best: Demand | undefined;
  for (const demand of all.toReversed()) {
    t.tick();
    if (best === undefined || demand.return < best.return) best = demand;
    first.push(best);
  }
  first.reverse();
  return (put) => {
    const low = partitionPoint(all.length, (i) => (all[i] as Demand).call < put);
    return first[low];
  };
}

export type Assignment =
  | { readonly kind: 'given'; readonly lifetimes: Lifetimes }
  /** There are too few indeterminate takes to meet the demands. */
  | { readonly kind: 'conflict'; readonly conflict: readonly number[] };

/**
 * In a queue, a value must be taken before any later value, and before any later empty take.
 * Matches values in deadline order with takes in call order, which is optimal.
 */
export function assignInQueue(t: Timeline, l: Lifetimes, required: number): Assignment {
  if (l.unknown.length === 0) return { kind: 'given', lifetimes: l };
  const demandOn = mostUrgent(t, demands(t, l, required));
  const urgent: { readonly v: number; readonly demand: Demand }[] = [];
  for (const v of untakenValues(t, l)) {
    t.tick();
    const demand = demandOn(at(l.putReturn, v));
    if (demand !== undefined) urgent.push({ v, demand });
  }
  urgent.sort((a, b) => {
    t.tick();
    return a.demand.return - b.demand.return;
  });
  const pairs: [number, number][] = [];
  for (const [k, { v, demand }] of urgent.entries()) {
    t.tick();
    const i = l.unknown[k];
    if (i === undefined || at(t.call, i) > demand.return) {
      const conflict = [
        ...urgent
          .slice(0, k + 1)
          .flatMap((one) => [...operationsOf(l, [one.v]), ...one.demand.operations]),
        ...l.unknown.filter((j) => at(t.call, j) < demand.return),
      ];
      return { kind: 'conflict', conflict: [...new Set(conflict)] };
    }
    pairs.push([v, i]);
  }
  return { kind: 'given', lifetimes: withTakes(t, l, pairs) };
}

/**
 * A heuristic. Prefers values whose push overlaps the take, which removes their zone, then the
 * others in push order.
 */
export function assignInStack(t: Timeline, l: Lifetimes): Lifetimes {
  if (l.unknown.length === 0) return l;
  const byPut = sortByTimes(t, Int32Array.from(untakenValues(t, l)), l.putReturn);
  const pairs: [number, number][] = [];
  const spare: number[] = [];
  const left: number[] = [];
  let next = 0;
  for (const v of byPut) {
    t.tick();
    for (; next < l.unknown.length; next += 1) {
      const i = l.unknown[next] as number;
      if (at(t.call, i) > at(l.putReturn, v)) break;
      spare.push(i);
    }
    const i = spare.pop();
    if (i === undefined) left.push(v);
    else pairs.push([v, i]);
  }
  const rest = [...spare, ...l.unknown.slice(next)];
  for (const [k, v] of left.entries()) {
    const i = rest[k];
    if (i !== undefined) pairs.push([v, i]);
  }
  return withTakes(t, l, pairs);
}
