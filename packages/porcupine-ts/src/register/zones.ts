/**
 * The zone of a register value, or of a chain of values (Gibbons and Korach 1997; Golab, Li and
 * Shah 2011).
 *
 * Let f be the first return and s the last call of its operations. If f < s, the register must hold
 * it throughout [f, s]: a forward zone. Otherwise all its operations overlap in [s, f], and it fits
 * at any one point there: a backward zone.
 */

import { partitionPoint } from '../partition-point.ts';
import { ints } from '../search/ints.ts';
import { sortByTime } from '../search/positions.ts';

export interface Zone {
  /** First return. */
  readonly f: number;
  /** Last call. */
  readonly s: number;
  /** The value, or the root of the chain. */
  readonly owner: number;
}

/** Sorts forward zones by time; undefined if two overlap. Throws OutOfTime. */
export function disjoint(
  forward: readonly Zone[],
  checkBudget: () => void,
): readonly Zone[] | undefined {
  const order = ints(forward.length);
  const times = new Float64Array(forward.length);
  for (let i = 0; i < forward.length; i += 1) {
    order[i] = i;
    times[i] = (forward[i] as Zone).f;
  }
  sortByTime(order, times, checkBudget);
  const ordered: Zone[] = [];
  let last = -1;
  for (const i of order) {
    const zone = forward[i] as Zone;
    if (last > zone.f) return undefined;
    last = zone.s;
    ordered.push(zone);
  }
  return ordered;
}

/** The zone that contains a point in time, if any. */
export function zoneAt(zones: readonly Zone[], time: number): Zone | undefined {
  const low = partitionPoint(zones.length, (i) => (zones[i]?.f ?? Infinity) < time);
  const zone = zones[low - 1];
  return zone !== undefined && time < zone.s ? zone : undefined;
}
