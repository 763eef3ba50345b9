/**
 * Enumerates crash points, after ALICE and PACE (OSDI 2014, 2016). A crash point is a disk call or
 * a log line at which a node can be crashed, and every test reports those that it reached (its
 * sightings). About half of the seeds then run a derived test instead of generating their own: it
 * repeats an earlier test (the route) up to one point, and injects a fault there.
 *
 * Seeds that are meant for election tests, which have many leader changes and little data, are not
 * used for that. A few seeds of any kind repeat a test up to a suspicious response instead (see
 * `follow-ups.ts`). The derived tests depend only on the seeds, and not on the number of workers.
 */

import { serial } from '#nemesis/world/serial';
import { independentStream, shuffle } from '#packages/core/random/random';
import type { Verdict } from '../../../run/analyze/verdict.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { isHarmful, type Sighting } from '../../../run/triggers/observer.ts';
import type { Suspicion } from '../../../run/triggers/suspicions.ts';
import { hasOwnIo } from '../../../systems/index.ts';
import type { CrashPointCoverage } from '../../formats/hunt-coverage.ts';
import { declaredSpace, kindsOf } from '../generate/declared.ts';
import { huntPlanOf, planOf } from '../generate/plan.ts';
import { programStrategy } from '../generate/program.ts';
import { adapterFaultSpace } from '../generate/swarm.ts';
import { newSymptoms } from '../known/match.ts';
import { isElectionLayout } from '../situations/situation.ts';
import type { SituationName } from '../situations/table.ts';
import { strategyOf } from '../strategies.ts';
import type { HuntSubject, ProbedSubject } from '../subject.ts';
import type { TestClaims } from '../test-claims.ts';
import { type Aim, Catalog, cheapest } from './catalog.ts';
import { armedLate, deriveChain, deriveTest } from './derive.ts';
import { Feedback } from './feedback.ts';
import { FollowUps, hasFollowUps } from './follow-ups.ts';
import { PointStore } from './store.ts';
import { Turns } from './turns.ts';

/** What the search needs to know of a finished test. */
export interface Observed {
  readonly spec?: TestSpec | undefined;
  readonly verdict: Verdict;
  readonly facts?: TestClaims;
  readonly sightings?: readonly Sighting[] | undefined;
  readonly suspicions?: readonly Suspicion[] | undefined;
}

/** This many first tests only observe crash points, unless the corpus already has some. */
const warmUpTests = 6;
/**
 * One crash test in this many is a chain, which crashes nodes at many points in a row. The others
 * get a fault sequence, without which peers may repair the damage.
 */
const chainOneIn = 2;
const saveEveryMs = 60_000;
/**
 * A test with more faults at crash points than this is too complex to derive further tests from.
 */
const maxAimedEntries = 8;

interface Derived {
  readonly spec: TestSpec;
  /** The same test with late triggers, which can branch from a checkpoint. See `armedLate`. */
  readonly late: TestSpec | undefined;
}

/**
 * Runs a derived test, with late triggers if possible. A failed test runs again with the early
 * triggers. A repro needs those, because shrinking and edits to the program change when the point
 * is reached.
 */
async function runDerived<T extends Observed | undefined>(
  { spec, late }: Derived,
  run: (spec: TestSpec) => Promise<T>,
): Promise<T> {
  const hasNewFailure = (one: T): boolean =>
    one !== undefined && newSymptoms(one.verdict).length > 0;
  const observed = await run(late ?? spec);
  if (late === undefined || !hasNewFailure(observed)) return observed;
  const again = await run(spec);
  return hasNewFailure(again) ? again : observed;
}

export class CrashPointSearch {
  readonly #subject: ProbedSubject;
  readonly #world: TestSpec['world'];
  readonly #kinds: readonly string[];
  readonly #catalog: Catalog;
  /**
   * The catalog for the summary. It gets every result as soon as it arrives, in no fixed order, and
   * so must not influence any test.
   */
  readonly #summaryCatalog: Catalog;
  readonly #followUps: FollowUps;
  readonly #turns: Turns;
  readonly #store: PointStore | undefined;
  readonly #inOrder = serial();
  readonly #feedback = new Feedback<readonly [Observed, isDerived: boolean]>((one) =>
    this.#learn(...one),
  );
  #tests: number;
  #crashes = 0;
  #savedMs = performance.now();

  constructor(subject: HuntSubject, world: TestSpec['world'], store?: PointStore) {
    const kinds = kindsOf(subject, world);
    this.#world = world;
    this.#subject = subject;
    this.#kinds = kinds;
    this.#store = store;
    this.#turns = new Turns(huntPlanOf(subject, world).round.length);
    this.#followUps = new FollowUps(kinds);
    const stored = store?.load(kinds);
    const repeats = !worldKindOf({ world }).hasHosts;
    const crashPointKinds = hasCrashPoints(subject, kinds) ? kinds : [];
    this.#catalog = new Catalog(crashPointKinds, stored, repeats);
    this.#summaryCatalog = new Catalog(crashPointKinds, stored, repeats);
    this.#tests = this.#catalog.points.size > 0 ? warmUpTests : 0;
  }

  /**
   * Runs the test of the next seed. `run` receives the test of a crash point, or undefined if the
   * seed generates its own.
   */
  async attempt<T extends Observed | undefined>(
    seed: number,
    run: (spec: TestSpec | undefined) => Promise<T>,
  ): Promise<T> {
    const started = await this.#inOrder('', async () => {
      const name = planOf(this.#subject, this.#world, seed).name;
      const derived = (await this.#runsDerivedTest(seed, name))
        ? this.#derive(seed, name)
        : undefined;
      if (derived === undefined) this.#turns.noteGenerated(name);
      const result = derived ? runDerived(derived, run) : run(undefined);
      this.#tests += 1;
      this.#feedback.add(result.then((one) => one && [one, derived !== undefined]));
      return { result };
    });
    const observed = await started.result;
    for (const sighting of this.#summaryCatalog.reachable(observed?.sightings ?? []))
      this.#summaryCatalog.add(sighting, undefined);
    return observed;
  }

  /** Saves the points in the corpus, if there is one. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#store === undefined) return;
    await this.#feedback.catchUp(0);
    this.#store.save([...this.#catalog.points.values()]);
  }

  /** Returns the coverage of each point, including that of earlier hunts with the same corpus. */
  coverage(): readonly CrashPointCoverage[] {
    return [...this.#summaryCatalog.points.values()]
      .map((point) => {
        const faults = [...this.#catalog.kindsAt(point)];
        const covered = faults.filter((kind) => point.covered.includes(kind));
        return { name: point.name, seen: point.seen, faults, covered };
      })
      .filter(({ faults }) => faults.length > 0);
  }

  async #runsDerivedTest(seed: number, name: SituationName): Promise<boolean> {
    const [turns, isElection] = [this.#turns, isElectionLayout(name)];
    const isDue = isElection
      ? turns.isDue(seed) && hasFollowUps(this.#kinds)
      : turns.wants(seed, name);
    if (!isDue || this.#tests < warmUpTests) return false;
    await this.#catchUp();
    return isElection || turns.take(seed, name);
  }

  #derive(seed: number, name: SituationName): Derived | undefined {
    const spaceOf = (spec: TestSpec) => programStrategy.faultSpace(this.#subject, spec);
    const followUp = this.#followUps.take(
      independentStream(seed, 'follow-up'),
      spaceOf,
      this.#subject.time,
    );
    if (followUp) return { spec: followUp, late: undefined };
    if (isElectionLayout(name)) return undefined;
    const random = independentStream(seed, 'crash-point');
    const aim = this.#catalog.take(random);
    if (aim === undefined) return undefined;
    const route = cheapest(shuffle(random, aim.point.routes).slice(0, 3));
    const space = adapterFaultSpace(this.#subject, route.spec, this.#kinds);
    const isChain = this.#startsChain(aim);
    const others = isChain
      ? this.#catalog.takeChain(aim, random)
      : this.#catalog.along(route.spec, random).filter(({ point }) => point !== aim.point);
    const derive = isChain ? deriveChain : deriveTest;
    const spec = derive(random, { aim, route, others, space, time: this.#subject.time });
    return { spec, late: armedLate(spec, route, space.t) };
  }

  /** Whether this crash begins a chain. Chains run only where restarts are cheap. */
  #startsChain({ kind }: Aim): boolean {
    const isCostly = this.#subject.hasCostlyStart || worldKindOf({ world: this.#world }).hasHosts;
    if (isCostly || !['kill', 'power-loss'].includes(kind)) return false;
    this.#crashes += 1;
    return this.#crashes % chainOneIn === 1;
  }

  async #catchUp(): Promise<void> {
    await this.#feedback.catchUp();
    if (performance.now() < this.#savedMs + saveEveryMs) return;
    this.#savedMs = performance.now();
    this.#store?.save([...this.#catalog.points.values()]);
  }

  #learn(observed: Observed, isDerived: boolean): void {
    const { spec, verdict, facts, sightings = [], suspicions = [] } = observed;
    this.#turns.learn(facts?.claims);
    const schedule = spec?.schedule ?? [];
    // Only a passing test is usable, because a test that is derived from a failure would find it
    // again.
    const isUsable =
      verdict.kind === 'passed' &&
      schedule.filter(({ on }) => on?.before ?? on?.log).length <= maxAimedEntries;
    if (spec && isUsable && !isDerived) this.#followUps.add(spec, suspicions);
    for (const sighting of this.#catalog.reachable(sightings)) {
      // A derived test becomes a route only to a point that has no other.
      const needsRoute = !isDerived || !this.#catalog.points.get(sighting.name)?.routes.length;
      const isRoute =
        isUsable && needsRoute && !schedule.some((one) => isHarmful(one) && one.at <= sighting.ms);
      this.#catalog.add(sighting, isRoute ? spec : undefined);
    }
  }
}

/** Whether the system is a server with an adapter, and the hunt may crash its nodes. */
export const hasCrashPoints = (subject: HuntSubject, kinds: readonly string[]): boolean =>
  declaredSpace(subject) !== undefined &&
  hasOwnIo(subject.system) &&
  (kinds.includes('kill') || kinds.includes('power-loss'));

/**
 * Creates the hunt's search for crash points, beginning with those in the corpus. Returns undefined
 * for a hunt that can have neither crash points nor follow-ups. Throws BadInput for an unusable
 * corpus.
 */
export function crashPointSearchOf(
  subject: HuntSubject,
  world: TestSpec['world'],
  {
    corpus,
    onTrouble = () => undefined,
  }: {
    readonly corpus?: string | undefined;
    readonly onTrouble?: ((message: string) => void) | undefined;
  },
): CrashPointSearch | undefined {
  // A node without I/O of its own needs no search: its disk calls are Dissent's, and its many tests
  // already crash it after its writes and events.
  if (!hasOwnIo(subject.system)) return undefined;
  const kinds = kindsOf(subject, world);
  if (!hasCrashPoints(subject, kinds)) {
    const isProgram = strategyOf(subject.system, world) === programStrategy;
    return isProgram && hasFollowUps(kinds) ? new CrashPointSearch(subject, world) : undefined;
  }
  const store =
    corpus === undefined ? undefined : new PointStore(corpus, subject, world, onTrouble);
  return new CrashPointSearch(subject, world, store);
}
