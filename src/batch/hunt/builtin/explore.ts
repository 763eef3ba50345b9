/**
 * Finds the moment at which a failure became inevitable. The run is replayed up to many points, and
 * continued from each with other delays, timeouts and losses. The fraction of continuations that
 * fail estimates the probability of the failure from that point.
 *
 *     100 % |               ______
 *           |              |          the cause is where the line jumps
 *       3 % | _____________|
 *             0 ms      1760 ms
 */

import type { SimEvent, Traced } from '../../../builtin/sim/index.ts';
import { isSameFailure } from '../../../run/analyze/verdict.ts';
import type { Repro } from '../repro/repro.ts';
import { checksUpTo, runSimulated } from '../run-simulated.ts';
import { type Happened, happenedIn } from './happened.ts';

/** The continuations from one point in time. */
export interface Point {
  readonly ms: number;
  readonly runs: number;
  readonly failed: number;
}

/** A rise of the failure rate between two points in time. */
export interface Jump {
  readonly from: Point;
  readonly to: Point;
  /** What happened in between, in sentences. */
  readonly events: readonly string[];
  /** The events right afterwards, which are often the consequence. */
  readonly next: readonly string[];
}

export interface Explored {
  /** The measured points in order of time, beginning with the start of the run. */
  readonly points: readonly Point[];
  /**
   * The jumps in order of time. There are none if the run no longer fails, or if no single moment
   * decides.
   */
  readonly jumps: readonly Jump[];
}

export interface ExploreOptions {
  /** The number of runs from the start. */
  readonly runs: number;
  /** The number of runs from each later point. Default: 100. */
  readonly runsPerPoint?: number;
  readonly signal?: AbortSignal;
  readonly onPoint?: (point: Point) => void;
}

const defaultRunsPerPoint = 100;
/** The number of initial points, which are spaced evenly over the events. */
const initialPoints = 8;
/** How often the steepest interval is then bisected. */
const bisectionsMax = 16;
/**
 * The least rise of the failure rate that counts as a `Jump`. A smaller one may be sampling noise.
 */
export const leastJump = 0.15;
const jumpsMax = 3;

export const failureRate = ({ runs, failed }: Point): number => failed / runs;

/**
 * Finds the moments at which a failure became likely, by continuing its run from several points in
 * time with other random choices. The repro must be a simulated one of a built-in algorithm.
 */
export async function explore(repro: Repro, options: ExploreOptions): Promise<Explored> {
  const { spec, failure } = repro;
  // Only the checks that are needed to detect this failure run.
  const by = checksUpTo(failure.by);
  let course = 0;
  const failuresFrom = async (ms: number, runs: number): Promise<Point> => {
    let failed = 0;
    for (let i = 0; i < runs; i += 1) {
      options.signal?.throwIfAborted();
      course += 1;
      // `turn` switches the run to the random stream numbered `course`, from `ms` on.
      const { verdict } = await runSimulated(spec, { by, turn: { ms, course } });
      if (isSameFailure(verdict, failure)) failed += 1;
    }
    const point = { ms, runs, failed };
    options.onPoint?.(point);
    return point;
  };
  const start = await failuresFrom(0, options.runs);
  const traced: Traced[] = [];
  const seen: SimEvent[] = [];
  const run = await runSimulated(spec, {
    by,
    observe: (event) => traced.push(event),
    witness: (event) => seen.push(event),
  });
  if (!isSameFailure(run.verdict, failure)) return { points: [start], jumps: [] };
  const happened = happenedIn(spec.system, run, { traced, seen });
  const moments = [...new Set([0, ...happened.map(({ ms }) => ms), run.endNs / 1e6])];
  const found = await search(moments, start, (ms) =>
    failuresFrom(ms, options.runsPerPoint ?? defaultRunsPerPoint),
  );
  return { points: found, jumps: jumpsOf(found, happened) };
}

/** Bisects where the probability rises most, down to single events. */
async function search(
  moments: readonly number[],
  start: Point,
  measure: (ms: number) => Promise<Point>,
): Promise<readonly Point[]> {
  const points = new Map([[0, start]]);
  const add = async (at: number): Promise<void> => {
    if (!points.has(at)) points.set(at, await measure(moments[at] as number));
  };
  for (let i = 1; i <= initialPoints; i += 1)
    await add(Math.round(((moments.length - 1) * i) / initialPoints));
  for (let i = 0; i < bisectionsMax; i += 1) {
    const indices = [...points.keys()].toSorted((a, b) => a - b);
    const rise = (at: number): number =>
      failureRate(points.get(indices[at] as number) as Point) -
      failureRate(points.get(indices[at - 1] as number) as Point);
    const [steepest] = indices
      .flatMap((place, at) => (at > 0 && place - (indices[at - 1] ?? 0) > 1 ? [at] : []))
      .toSorted((a, b) => rise(b) - rise(a));
    if (steepest === undefined || rise(steepest) < leastJump) break;
    await add(Math.floor(((indices[steepest - 1] ?? 0) + (indices[steepest] ?? 0)) / 2));
  }
  return [...points.values()].toSorted((a, b) => a.ms - b.ms);
}

/** An event this soon after a jump counts as its consequence. */
const consequenceMs = 1;

const eventsBetween = (happened: readonly Happened[], fromMs: number, toMs: number): string[] =>
  happened.filter(({ ms }) => ms >= fromMs && ms < toMs).map(({ words }) => words);

function jumpsOf(points: readonly Point[], happened: readonly Happened[]): readonly Jump[] {
  return points
    .slice(1)
    .map((to, at) => ({ from: points[at] as Point, to }))
    .filter(({ from, to }) => failureRate(to) - failureRate(from) >= leastJump)
    .toSorted(
      (a, b) => failureRate(b.to) - failureRate(b.from) - (failureRate(a.to) - failureRate(a.from)),
    )
    .slice(0, jumpsMax)
    .toSorted((a, b) => a.from.ms - b.from.ms)
    .map(({ from, to }) => ({
      from,
      to,
      events: eventsBetween(happened, from.ms, to.ms),
      next: eventsBetween(happened, to.ms, to.ms + consequenceMs),
    }));
}
