/**
 * Crash point enumeration, after ALICE and PACE (OSDI 2014, 2016): every test reports the crash
 * points that it reached, and half of the seeds that are not election tests inject a fault at one
 * of them instead of generating a test of their own. A few seeds follow up a suspicious response in
 * the same way.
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

/** Tests that only observe, unless points are stored. */
const warmUp = 6;
/** The other crashes get a sequence, without which peers may repair their damage. */
const chainOneIn = 2;
const saveEveryMs = 60_000;
/** A test with more entries at crash points has too much of a history to extend. */
const maxAimedEntries = 8;

interface Derived {
  readonly spec: TestSpec;
  /** See `armedLate`. */
  readonly late: TestSpec | undefined;
}

/** A repro needs the early triggers, because shrinking and edits move its point. */
async function runDerived<T extends Observed | undefined>(
  { spec, late }: Derived,
  run: (spec: TestSpec) => Promise<T>,
): Promise<T> {
  const isNew = (one: T): boolean => one !== undefined && newSymptoms(one.verdict).length > 0;
  const observed = await run(late ?? spec);
  if (late === undefined || !isNew(observed)) return observed;
  const again = await run(spec);
  return isNew(again) ? again : observed;
}

export class CrashPointSearch {
  readonly #subject: ProbedSubject;
  readonly #world: TestSpec['world'];
  readonly #kinds: readonly string[];
  readonly #catalog: Catalog;
  /** Has every result as soon as it arrives, and so must not influence a test. */
  readonly #reported: Catalog;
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
    const atPoints = hasCrashPoints(subject, kinds) ? kinds : [];
    this.#catalog = new Catalog(atPoints, stored, repeats);
    this.#reported = new Catalog(atPoints, stored, repeats);
    this.#tests = this.#catalog.points.size > 0 ? warmUp : 0;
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
      const derived = (await this.#yields(seed, name)) ? this.#derive(seed, name) : undefined;
      if (derived === undefined) this.#turns.noteGenerated(name);
      const result = derived ? runDerived(derived, run) : run(undefined);
      this.#tests += 1;
      this.#feedback.add(result.then((one) => one && [one, derived !== undefined]));
      return { result };
    });
    const observed = await started.result;
    for (const sighting of this.#reported.reachable(observed?.sightings ?? []))
      this.#reported.add(sighting, undefined);
    return observed;
  }

  /** Stores the points. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#store === undefined) return;
    await this.#feedback.catchUp(0);
    this.#store.save([...this.#catalog.points.values()]);
  }

  /** Includes the earlier hunts of the corpus. */
  coverage(): readonly CrashPointCoverage[] {
    return [...this.#reported.points.values()]
      .map((point) => {
        const faults = [...this.#catalog.kindsAt(point)];
        const covered = faults.filter((kind) => point.covered.includes(kind));
        return { name: point.name, seen: point.seen, faults, covered };
      })
      .filter(({ faults }) => faults.length > 0);
  }

  async #yields(seed: number, name: SituationName): Promise<boolean> {
    const [turns, isElection] = [this.#turns, isElectionLayout(name)];
    const isDue = isElection
      ? turns.isDue(seed) && hasFollowUps(this.#kinds)
      : turns.wants(seed, name);
    if (!isDue || this.#tests < warmUp) return false;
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

  /** Only where restarts are cheap. */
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
    // A test that is derived from a failure would find it again.
    const isUsable =
      verdict.kind === 'passed' &&
      schedule.filter(({ on }) => on?.before ?? on?.log).length <= maxAimedEntries;
    if (spec && isUsable && !isDerived) this.#followUps.add(spec, suspicions);
    for (const sighting of this.#catalog.reachable(sightings)) {
      const isNeeded = !isDerived || !this.#catalog.points.get(sighting.name)?.routes.length;
      const isRoute =
        isUsable && isNeeded && !schedule.some((one) => isHarmful(one) && one.at <= sighting.ms);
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
 * Creates the hunt's search for crash points, with those that the corpus has stored. Undefined for
 * a hunt without crash points and follow-ups. Throws BadInput for an unusable corpus.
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
  // Its disk calls are Dissent's own, and its many tests crash after its writes and events anyway.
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
