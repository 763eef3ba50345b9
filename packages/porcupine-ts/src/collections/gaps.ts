/**
 * Finds when a queue or stack can have been empty: in the gaps between the values' zones (see
 * `lifetimes.ts`).
 */

import { partitionPoint } from '../partition-point.ts';
import { at } from '../search/ints.ts';
import { type Lifetimes, operationsOf } from './lifetimes.ts';
import { sortByTimes, type Timeline } from './timeline.ts';

/** A take that returned empty, with its earliest possible linearization point. */
export interface Gap {
  readonly i: number;
  readonly time: number;
}

export type Gaps =
  /** Sorted by time. */
  | { readonly kind: 'gaps'; readonly gaps: readonly Gap[] }
  /** A violation: the zones of these values cover the whole interval of an empty take. */
  | { readonly kind: 'covered'; readonly empty: number; readonly values: readonly number[] };

/** The values that have a zone, sorted by its start. */
export function valuesWithZones(t: Timeline, l: Lifetimes): Int32Array {
  const values: number[] = [];
  for (let v = 0; v < l.count; v += 1) {
    t.tick();
    if (at(l.putReturn, v) < at(l.takeCall, v)) values.push(v);
  }
  return sortByTimes(t, Int32Array.from(values), l.putReturn);
}

interface Cover {
  readonly from: number;
  readonly to: number;
  /** Its range in the sorted values; `last` is exclusive. */
  readonly first: number;
  readonly last: number;
}

/** Merges overlapping zones into disjoint covers. */
function mergeZones(t: Timeline, l: Lifetimes, values: Int32Array): readonly Cover[] {
  const found: Cover[] = [];
  let first = 0;
  while (first < values.length) {
    const from = at(l.putReturn, at(values, first));
    let to = at(l.takeCall, at(values, first));
    let last = first + 1;
    while (last < values.length && at(l.putReturn, at(values, last)) < to) {
      t.tick();
      to = Math.max(to, at(l.takeCall, at(values, last)));
      last += 1;
    }
    found.push({ from, to, first, last });
    first = last;
  }
  return found;
}

/** The last cover that begins before this time. */
function coverAt(all: readonly Cover[], time: number): Cover | undefined {
  const low = partitionPoint(all.length, (i) => (all[i] as Cover).from < time);
  return all[low - 1];
}

/**
 * Greedily picks the fewest values whose zones cover `from` to `to`. `values` must be sorted by
 * zone.
 */
export function coveringChain(
  t: Timeline,
  l: Lifetimes,
  values: ArrayLike<number>,
  from: number,
  to: number,
): readonly number[] {
  const chosen: number[] = [];
  let reached = from;
  let best = -1;
  let k = 0;
  while (reached < to) {
    for (; k < values.length && at(l.putReturn, values[k] as number) < reached; k += 1) {
      t.tick();
      const v = values[k] as number;
      if (best < 0 || at(l.takeCall, v) > at(l.takeCall, best)) best = v;
    }
    if (best < 0 || at(l.takeCall, best) <= reached) break;
    chosen.push(best);
    reached = at(l.takeCall, best);
  }
  return chosen;
}

/** Finds the earliest gap for each empty take. */
export function gaps(t: Timeline, l: Lifetimes): Gaps {
  if (l.empties.length === 0) return { kind: 'gaps', gaps: [] };
  const values = valuesWithZones(t, l);
  const all = mergeZones(t, l, values);
  const found: Gap[] = [];
  for (const i of l.empties) {
    t.tick();
    const call = at(t.call, i);
    const cover = coverAt(all, call);
    if (cover === undefined || cover.to < call) {
      found.push({ i, time: call });
      continue;
    }
    const returned = at(t.return, i);
    if (cover.to > returned) {
      const covering = values.subarray(cover.first, cover.last);
      return { kind: 'covered', empty: i, values: coveringChain(t, l, covering, call, returned) };
    }
    found.push({ i, time: cover.to + 0.5 });
  }
  found.sort((a, b) => {
    t.tick();
    return a.time - b.time || at(t.call, a.i) - at(t.call, b.i);
  });
  return { kind: 'gaps', gaps: found };
}

/** The conflict: the empty take, and the operations of the values that cover it. */
export const coveredBy = (l: Lifetimes, empty: number, values: readonly number[]): number[] => [
  empty,
  ...operationsOf(l, values),
];
