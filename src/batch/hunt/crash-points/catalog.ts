/** The crash points that a hunt knows, and the order in which it tries them. */

import type { Trigger } from '#nemesis/schedule/trigger';
import { type Random, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { phases, type Sighting } from '../../../run/triggers/observer.ts';
import { costOf } from '../generate/cost.ts';
import { isElectionLayout } from '../situations/situation.ts';
import { recurringOnly } from './recurring.ts';

/** A test that reached a point, and where. */
export interface Route extends Pick<Sighting, 'node' | 'ms' | 'sinceMs'> {
  readonly spec: TestSpec;
}

export interface CrashPoint {
  readonly name: string;
  readonly on: Trigger;
  /** Occurrences in all tests. */
  seen: number;
  /** By fault kind: the tests that were aimed at it. */
  readonly tries: Record<string, number>;
  /** The fault kinds that were injected at it. */
  covered: readonly string[];
  /** Tests that were aimed at it since it was last seen. */
  misses: number;
  /** The cheapest and the latest few, so that further tries have other workloads and options. */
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
 * Servers log far more kinds of lines than they have disk calls, and fewer of them mark a change of
 * durable state.
 */
const logOneIn = 6;

/** The triggers of a chain. Each one that fires may cost a restart. */
const chainSize = { calls: 24, all: 48 };

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);
const triesOf = ({ tries }: CrashPoint): number => sum(Object.values(tries));

/** For each point, the total over the points that share this key. */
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
export const followsReturn = ({ name }: CrashPoint): boolean =>
  Object.values(phases).some((phase) => name.endsWith(phase));

const next = (on: Trigger) => on.before ?? on.log;
const previous = (on: Trigger) => on.after ?? on.log;

/**
 * A kill before an fsync leaves the same files as one after it. A power loss discards most just
 * before an fsync, and that is also the call whose failure is most often mishandled. It can also
 * undo a rename that no fsync follows. The other combinations come later.
 */
function postponement({ on: { before, after } }: CrashPoint, kind: string): number {
  if (before === undefined) return 0;
  const isUnsynced = before.startsWith('fsync ') || after?.startsWith('rename ') === true;
  return (isUnsynced === (kind === 'kill') ? 3 : 0) + (kind === 'disk' ? 1 : 0);
}

/** Election tests are long and have hardly any data to lose, but reach many rare points. */
const isElection = ({ spec }: Route): boolean => isElectionLayout(spec.focus);

/** The points that only they reach wait until the others have had about one try. */
const electionPostponement = 7;

/** An earlier crash has too few writes to lose. */
const minOperations = 12;

/**
 * What a test costs until a few seconds after the point. Smaller clusters count as three nodes, or
 * no point would be tried with replicas.
 */
function costAlong(route: Route): number {
  const { spec, ms } = route;
  const hasFewWrites = isElection(route) || (spec.rate * ms) / 1000 < minOperations;
  const cost = costOf({ ...spec, nodes: Math.max(3, spec.nodes), time: ms / 1000 + 3 });
  return cost * (hasFewWrites ? 10 : 1);
}

/** Returns the route that reaches its point at the least cost. There must be one. */
export const cheapest = (routes: readonly Route[]): Route =>
  routes.reduce((best, one) => (costAlong(one) < costAlong(best) ? one : best));

export class Catalog {
  readonly points = new Map<string, CrashPoint>();
  readonly #kinds: readonly string[];
  /** By point: how many tests of this hunt have reached it. */
  readonly #tests = new Map<string, number>();
  /** By fault kind and point: how many chains of this hunt have included it. */
  readonly #chains = new Map<string, number>();

  /** Selects the sightings of a test that another test can reach. */
  readonly reachable: (sightings: readonly Sighting[]) => readonly Sighting[];

  /**
   * `kinds`: the faults that the hunt may use. `repeats`: whether a test has the same execution
   * every time.
   */
  constructor(kinds: readonly string[], stored: readonly CrashPoint[] = [], repeats = true) {
    this.reachable = repeats ? (all) => all : recurringOnly(stored);
    this.#kinds = kinds;
    for (const point of stored) this.points.set(point.name, { ...point });
  }

  /** The fault kinds that apply to a point. */
  kindsAt({ on }: CrashPoint): readonly string[] {
    const canFail = /^(write|fsync|create) /.test(on.before ?? '');
    return ['kill', 'power-loss', ...(canFail ? ['disk'] : [])].filter((kind) =>
      this.#kinds.includes(kind),
    );
  }

  /** `spec`: the test, if others may be derived from it. */
  add({ name, on, count, faults, ...where }: Sighting, spec: TestSpec | undefined): void {
    if (!this.points.has(name) && this.points.size < maxPoints) {
      this.points.set(name, { name, on, seen: 0, tries: {}, covered: [], misses: 0, routes: [] });
    }
    const point = this.points.get(name);
    if (point === undefined) return;
    point.seen += count;
    this.#tests.set(name, (this.#tests.get(name) ?? 0) + 1);
    point.misses = 0;
    point.covered = [...new Set([...point.covered, ...faults])];
    if (spec === undefined) return;
    const routes = [...point.routes, { ...where, spec }];
    point.routes = [...new Set([cheapest(routes), ...routes.slice(-maxRoutes)])];
  }

  /** The point and fault for the next test, which count as tried from now on. */
  take(random: Random): Aim | undefined {
    const wantsLog = random.below(logOneIn) === 0;
    const all = this.#ranked(random).filter(({ point }) => point.routes.length > 0);
    const aim = all.find(({ point }) => (point.on.log !== undefined) === wantsLog) ?? all[0];
    if (aim === undefined) return undefined;
    aim.point.tries[aim.kind] = (aim.point.tries[aim.kind] ?? 0) + 1;
    aim.point.misses += 1;
    return aim;
  }

  /**
   * Crashes that are not covered yet, at points that this test passes, in the order in which to try
   * them.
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
   * The crashes that follow `first` in a chain, with distinct triggers. They are of its kind,
   * because one crash serves all triggers that fire in the same step. They get no exposure, so they
   * do not count as tries.
   */
  takeChain(first: Aim, random: Random): readonly Aim[] {
    const keyOf = ({ kind, point }: Aim): string => `${kind} ${point.name}`;
    const countOf = (aim: Aim): number => this.#chains.get(keyOf(aim)) ?? 0;
    const rankOf = (aim: Aim): number =>
      countOf(aim) + (aim.point.covered.includes(aim.kind) ? 2 : 0);
    const ranked = this.#ranked(random, [first.kind])
      .filter(({ point }) => point !== first.point)
      .toSorted(
        (a, b) =>
          rankOf(a) - rankOf(b) || Number(followsReturn(b.point)) - Number(followsReturn(a.point)),
      );
    const distinct = [
      ...Map.groupBy(ranked, ({ point }) => JSON.stringify(point.on)).values(),
    ].flatMap((same) => same.slice(0, 1));
    const chain = [
      ...distinct.filter(({ point }) => point.on.before).slice(0, chainSize.calls),
      ...distinct.filter(({ point }) => point.on.log),
    ].slice(0, chainSize.all);
    for (const aim of chain) this.#chains.set(keyOf(aim), countOf(aim) + 1);
    return chain;
  }

  /**
   * The least tried first, and among those the rarest. Threads interleave their calls in many ways,
   * so tries and rarity are counted for each of a gap's two calls as well: every call is tried once
   * before any is tried with all its neighbours.
   */
  #ranked(random: Random, kinds = this.#kinds): readonly Aim[] {
    const points = [...this.points.values()];
    const ofCalls = (amountOf: (point: CrashPoint) => number) => {
      const totals = [next, previous].map((keyOf) => totalsBy(points, keyOf, amountOf));
      return (point: CrashPoint): number => Math.min(...totals.map((of) => of(point)));
    };
    const [tried, seen] = [ofCalls(triesOf), ofCalls((point) => point.seen)];
    // A loop in one test repeats its calls more often than all tests repeat those of a start.
    const tests = ofCalls(({ name }) => this.#tests.get(name) ?? 0);
    const aims = kinds.flatMap((kind) => {
      const fitting = points.filter((point) => this.kindsAt(point).includes(kind));
      if (fitting.length === 0) return [];
      const triedSo = ofCalls(({ tries }) => tries[kind] ?? 0);
      return fitting.map((point) => {
        const rank = 4 * (point.tries[kind] ?? 0) + 2 * triedSo(point) + tried(point);
        const late = point.routes.every(isElection) ? electionPostponement : 0;
        return {
          point,
          kind,
          rank: rank + late + postponement(point, kind),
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
