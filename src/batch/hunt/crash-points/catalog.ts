/**
 * Keeps the crash points that a hunt has observed, and ranks them to decide which to try next. A
 * crash point is a moment at which a node can be crashed: the gap between two of its disk calls, or
 * a log line.
 *
 * Each test reports the points that it reached as `Sighting`s. A crash chain is a test that crashes
 * nodes at many points in a row. An election test has many leader changes and little data.
 */

import type { Trigger } from '#nemesis/schedule/trigger';
import { type Random, shuffle } from '#packages/core/random/random';
import { sum } from '#packages/core/sum';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { phases, type Sighting } from '../../../run/triggers/observer.ts';
import { costOf } from '../generate/cost.ts';
import { isElectionLayout } from '../situations/situation.ts';
import { recurringOnly } from './recurring.ts';

/** A test that reached a crash point, with the node and the time at which it did. */
export interface Route extends Pick<Sighting, 'node' | 'ms' | 'sinceMs'> {
  readonly spec: TestSpec;
}

export interface CrashPoint {
  readonly name: string;
  /** The disk calls `before` and `after` the point, or its `log` line. */
  readonly on: Trigger;
  /** How often the point occurred, in all tests together. */
  seen: number;
  /** How many tests were aimed at the point, by fault kind. */
  readonly tries: Record<string, number>;
  /** The fault kinds that have been injected at the point. */
  covered: readonly string[];
  /** How many tests were aimed at the point since it was last seen. */
  misses: number;
  /**
   * The cheapest route and the latest few, so that further tries have other workloads and options.
   */
  routes: readonly Route[];
}

/** A crash point, and the kind of fault to inject there. */
export interface Aim {
  readonly point: CrashPoint;
  readonly kind: string;
}

const maxPoints = 2000;
const maxRoutes = 4;

/**
 * One test in this many aims at a log line. Servers log far more kinds of lines than they have disk
 * calls, and fewer of them mark a change of durable state.
 */
const logLineOneIn = 6;

/**
 * The most triggers in a crash chain: at disk calls, and in total. Each one that fires may cost a
 * restart.
 */
const chainSize = { calls: 24, all: 48 };

const triesOf = ({ tries }: CrashPoint): number => sum(Object.values(tries));

/** Returns a function that sums `amountOf` over all points that share a given point's key. */
function totalsBy(
  points: readonly CrashPoint[],
  keyOf: (on: Trigger) => unknown,
  amountOf: (point: CrashPoint) => number,
) {
  const totals = new Map<unknown, number>();
  for (const point of points)
    totals.set(keyOf(point.on), (totals.get(keyOf(point.on)) ?? 0) + amountOf(point));
  return ({ on }: CrashPoint): number => totals.get(keyOf(on)) ?? 0;
}

/** Whether the point occurs while a node recovers or catches up. */
export const isInRecovery = ({ name }: CrashPoint): boolean =>
  Object.values(phases).some((phase) => name.endsWith(phase));

const nextCall = (on: Trigger) => on.before ?? on.log;
const previousCall = (on: Trigger) => on.after ?? on.log;

/**
 * Returns a penalty in rank for a fault that is unlikely to find anything at this point. A kill
 * before an fsync leaves the same files as one after it. A power loss discards the most data just
 * before an fsync, which is also the call whose failure is most often mishandled. A power loss can
 * also undo a rename that no fsync follows.
 */
function rankPenalty({ on: { before, after } }: CrashPoint, kind: string): number {
  if (before === undefined) return 0;
  const isUnsynced = before.startsWith('fsync ') || after?.startsWith('rename ') === true;
  const isPoorFit = kind === 'kill' ? isUnsynced : !isUnsynced;
  return (isPoorFit ? 3 : 0) + (kind === 'disk' ? 1 : 0);
}

/**
 * Whether a route is an election test. Those are long and have hardly any data to lose, but reach
 * many rare points.
 */
const isElectionRoute = ({ spec }: Route): boolean => isElectionLayout(spec.focus);

/**
 * The penalty in rank for points that only election tests reach. They wait until the others have
 * had about one try.
 */
const electionPenalty = 7;

/** A crash before this many operations has too few writes to lose. */
const minOperations = 12;

/**
 * Estimates the cost of a route's test until a few seconds after the point, with a penalty if it
 * has few writes. Clusters of fewer than three nodes count as three; otherwise a single node would
 * always be cheapest, and no point would be tried with replicas.
 */
function routeCost(route: Route): number {
  const { spec, ms } = route;
  const hasFewWrites = isElectionRoute(route) || (spec.rate * ms) / 1000 < minOperations;
  const cost = costOf({ ...spec, nodes: Math.max(3, spec.nodes), time: ms / 1000 + 3 });
  return cost * (hasFewWrites ? 10 : 1);
}

/** Returns the route that reaches its point at the least cost. `routes` must not be empty. */
export const cheapest = (routes: readonly Route[]): Route =>
  routes.reduce((best, one) => (routeCost(one) < routeCost(best) ? one : best));

export class Catalog {
  readonly points = new Map<string, CrashPoint>();
  readonly #kinds: readonly string[];
  /** How many tests of this hunt have reached each point. */
  readonly #testsByPoint = new Map<string, number>();
  /** How many chains of this hunt have included each pair of a fault kind and a point. */
  readonly #chainsByAim = new Map<string, number>();

  /** Selects the sightings of a test that another test can reach. */
  readonly reachable: (sightings: readonly Sighting[]) => readonly Sighting[];

  /**
   * `kinds` are the faults that the hunt may use. `repeats` says whether a test has the same
   * execution every time.
   */
  constructor(kinds: readonly string[], stored: readonly CrashPoint[] = [], repeats = true) {
    this.reachable = repeats ? (all) => all : recurringOnly(stored);
    this.#kinds = kinds;
    for (const point of stored) this.points.set(point.name, { ...point });
  }

  /** Returns the fault kinds that apply to a point. */
  kindsAt({ on }: CrashPoint): readonly string[] {
    const canFail = /^(write|fsync|create) /.test(on.before ?? '');
    return ['kill', 'power-loss', ...(canFail ? ['disk'] : [])].filter((kind) =>
      this.#kinds.includes(kind),
    );
  }

  /**
   * Records that a test reached a point. If `spec` is given, that test becomes a route, from which
   * others may be derived.
   */
  add({ name, on, count, faults, ...where }: Sighting, spec: TestSpec | undefined): void {
    if (!this.points.has(name) && this.points.size < maxPoints) {
      this.points.set(name, { name, on, seen: 0, tries: {}, covered: [], misses: 0, routes: [] });
    }
    const point = this.points.get(name);
    if (point === undefined) return;
    point.seen += count;
    this.#testsByPoint.set(name, (this.#testsByPoint.get(name) ?? 0) + 1);
    point.misses = 0;
    point.covered = [...new Set([...point.covered, ...faults])];
    if (spec === undefined) return;
    const routes = [...point.routes, { ...where, spec }];
    point.routes = [...new Set([cheapest(routes), ...routes.slice(-maxRoutes)])];
  }

  /** Chooses the point and the fault for the next test, and counts them as tried. */
  take(random: Random): Aim | undefined {
    const wantsLog = random.below(logLineOneIn) === 0;
    const all = this.#ranked(random).filter(({ point }) => point.routes.length > 0);
    const aim = all.find(({ point }) => (point.on.log !== undefined) === wantsLog) ?? all[0];
    if (aim === undefined) return undefined;
    aim.point.tries[aim.kind] = (aim.point.tries[aim.kind] ?? 0) + 1;
    aim.point.misses += 1;
    return aim;
  }

  /**
   * Returns the crashes that are not covered yet at points that this test passes, in the order in
   * which to try them.
   */
  along(spec: TestSpec, random: Random): readonly Aim[] {
    return this.#ranked(random).filter(
      ({ point, kind }) =>
        kind !== 'disk' &&
        !point.covered.includes(kind) &&
        point.routes.some((route) => route.spec === spec),
    );
  }

  /**
   * Chooses the crashes that follow `first` in a chain, with distinct triggers. They all have its
   * fault kind, because one crash serves all triggers that fire in the same step. They do not count
   * as tries, because no fault sequence follows them to expose their damage.
   */
  takeChain(first: Aim, random: Random): readonly Aim[] {
    const keyOf = ({ kind, point }: Aim): string => `${kind} ${point.name}`;
    const countOf = (aim: Aim): number => this.#chainsByAim.get(keyOf(aim)) ?? 0;
    const rankOf = (aim: Aim): number =>
      countOf(aim) + (aim.point.covered.includes(aim.kind) ? 2 : 0);
    const ranked = this.#ranked(random, [first.kind])
      .filter(({ point }) => point !== first.point)
      .toSorted(
        (a, b) =>
          rankOf(a) - rankOf(b) || Number(isInRecovery(b.point)) - Number(isInRecovery(a.point)),
      );
    const distinct = [
      ...Map.groupBy(ranked, ({ point }) => JSON.stringify(point.on)).values(),
    ].flatMap((same) => same.slice(0, 1));
    const chain = [
      ...distinct.filter(({ point }) => point.on.before).slice(0, chainSize.calls),
      ...distinct.filter(({ point }) => point.on.log),
    ].slice(0, chainSize.all);
    for (const aim of chain) this.#chainsByAim.set(keyOf(aim), countOf(aim) + 1);
    return chain;
  }

  /**
   * Ranks all pairs of a point and a fault kind: the least tried first, and among those the rarest.
   * Threads interleave their calls in many ways, so tries and rarity are also counted for the call
   * before and the call after a point. Thus every call is tried once before any is tried with all
   * its neighbours.
   */
  #ranked(random: Random, kinds = this.#kinds): readonly Aim[] {
    const points = [...this.points.values()];
    // Sums an amount over the points with the same next call, and over those with the same previous
    // call. A point gets the smaller sum.
    const minOverAdjacentCalls = (amountOf: (point: CrashPoint) => number) => {
      const totals = [nextCall, previousCall].map((keyOf) => totalsBy(points, keyOf, amountOf));
      return (point: CrashPoint): number => Math.min(...totals.map((of) => of(point)));
    };
    const [tried, seen] = [
      minOverAdjacentCalls(triesOf),
      minOverAdjacentCalls((point) => point.seen),
    ];
    // Rarity is measured in tests before occurrences, because a loop in one test can repeat its
    // calls more often than the calls of a node's start occur in all tests together.
    const tests = minOverAdjacentCalls(({ name }) => this.#testsByPoint.get(name) ?? 0);
    const aims = kinds.flatMap((kind) => {
      const fitting = points.filter((point) => this.kindsAt(point).includes(kind));
      if (fitting.length === 0) return [];
      const triedWithKind = minOverAdjacentCalls(({ tries }) => tries[kind] ?? 0);
      return fitting.map((point) => {
        const rank = 4 * (point.tries[kind] ?? 0) + 2 * triedWithKind(point) + tried(point);
        const routePenalty = point.routes.every(isElectionRoute) ? electionPenalty : 0;
        return {
          point,
          kind,
          rank: rank + routePenalty + rankPenalty(point, kind),
          tests: tests(point),
          seen: seen(point),
        };
      });
    });
    return shuffle(random, aims).toSorted(
      (a, b) => a.rank - b.rank || a.tests - b.tests || a.seen - b.seen,
    );
  }
}
