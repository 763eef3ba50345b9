/**
 * Chooses the host in which a program runs under the explorer and the step loop. There are three:
 *
 * - shared: one ordinary process for all nodes and tests;
 * - isolated: an ordinary process for each start of a node;
 * - shim: the simulated runtime, which also controls clocks, random numbers and threads.
 *
 * The shared host is fastest, but is right only if the program is deterministic and keeps nothing
 * in globals. So a sample of the tests, and every new failure, also runs isolated. If the two runs
 * differ, the hunt may fall back to a slower host.
 */

import type { Claim } from '#packages/core/claim';
import { perCommand } from '#packages/core/command-scope';
import { codeOf } from '#packages/core/error-code';
import { type ExcuseName, excuse, excused } from '#packages/core/excuse';
import type { FallbackHost } from '#packages/core/stepped-modes';
import { symptomsIn } from '../../run/analyze/verdict.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { type Fallback, type Fallbacks, untimedFallback } from '../formats/hunt-coverage.ts';
import type { SimulatedOptions } from './run-simulated.ts';
import type { Run } from './runner.ts';

type LoopOptions = NonNullable<NonNullable<TestSpec['sim']>['stepLoop']>;
/** How a test is repeated, if that differs from its first run. */
type Repeat = Pick<SimulatedOptions, 'isFresh'>;
export type RunTest = (spec: TestSpec, repeat?: Repeat) => Promise<SimulatedOutcome>;
type RunWith = (options: LoopOptions, repeat?: Repeat) => Promise<LoopRun>;

export interface LoopRun extends Run<SimulatedOutcome> {
  readonly fallbacks?: Fallbacks;
}

interface Decision {
  /** Which run of the test counts. If neither does, the test runs again in the fallback host. */
  readonly counts?: 'shared' | 'isolated';
  /** The host of all later tests. */
  readonly fallback?: FallbackHost;
  /** The excuse for the failures that the test no longer has in the fallback host. */
  readonly excuse?: ExcuseName;
}

/** The decision for each result of `diagnose`. */
const decisions = {
  deterministic: { counts: 'shared' },
  // The exit of a shared process also loses the effects of the other nodes, and any node may have
  // caused it.
  crashes: { counts: 'isolated' },
  'has-globals': { fallback: 'isolated' },
  'reads-clock': { fallback: 'shim', excuse: 'real-clock' },
  nondeterministic: { fallback: 'shim', excuse: 'unrepeated-failure' },
} as const satisfies Record<string, Decision>;

/** The intervals between comparisons of the hosts grow by `factor`, up to `longest` tests. */
const sampling = { factor: 5, longest: 1000 };
/**
 * A comparison that is due waits up to this many tests for a test with between 1 and `fewRestarts`
 * restarts. Restarts reveal globals, but each costs a process in the isolated host.
 */
const comparisonWaitMax = 6;
const fewRestarts = 3;
/** A comparison waits three times as long to avoid a test with more restarts than this. */
const manyRestarts = 15;
/**
 * In the simulated runtime, one test in this many is isolated. Shared and isolated runs always
 * differ there, so they cannot be compared.
 */
const isolatedOneIn = 8;

const modesBySystem = perCommand(() => new Map<string, LoopModes>());

const withOptions = (spec: TestSpec, stepLoop: LoopOptions): TestSpec => ({
  ...spec,
  sim: { ...(spec.sim ?? defaultSimOptions), stepLoop },
});

const restartsIn = ({ faults }: SimulatedOutcome): number =>
  faults
    .filter(
      ({ entry, outcome }) =>
        outcome.kind === 'installed' && ['kill', 'power-loss'].includes(entry.fault.kind),
    )
    .reduce((sum, { resolved }) => sum + resolved.length, 0);

const hasCrash = ({ outcome }: LoopRun): boolean => outcome.ends.length > 0;

const hasStall = ({ verdict }: SimulatedOutcome): boolean =>
  symptomsIn(verdict).some(({ by }) => by === 'liveness');

const onlyStalls = (outcome: SimulatedOutcome): boolean =>
  hasStall(outcome) && symptomsIn(outcome.verdict).every(({ by }) => by === 'liveness');

/**
 * Whether a run has failed only because a node reads the system's clock, which hardly advances in
 * an ordinary process. The simulated runtime also changes random numbers and the order of threads,
 * so the liveness failure must disappear there, and reappear once that runtime's clock is frozen.
 */
async function waitsForRealTime({ outcome }: LoopRun, run: RunWith): Promise<boolean> {
  if (!onlyStalls(outcome)) return false;
  // If the simulated runtime cannot run the program, the failure stands. Its worker is not kept,
  // because most hunts never need it again.
  const outcomeWith = async (options: LoopOptions) =>
    (await run(options, { isFresh: true }).catch(() => undefined))?.outcome;
  const withRunningClock = await outcomeWith({ shim: true });
  if (
    !withRunningClock ||
    withRunningClock.verdict.kind === 'undecided' ||
    hasStall(withRunningClock)
  )
    return false;
  const withFrozenClock = await outcomeWith({ shim: true, frozenClock: true });
  return withFrozenClock !== undefined && hasStall(withFrozenClock);
}

/**
 * Repeats a shared run in the isolated host, and returns what that shows about the program.
 * The repeat of a stall waits for the whole limit, because a global may matter only late in it.
 */
async function diagnose(
  shared: LoopRun,
  run: RunWith,
): Promise<{ readonly diagnosis: keyof typeof decisions; readonly isolated: LoopRun }> {
  const isolated = await run({ isolated: true });
  const matchesIsolated = ({ outcome }: LoopRun): boolean =>
    outcome.traceHash === isolated.outcome.traceHash;
  if (matchesIsolated(shared)) {
    const readsClock = await waitsForRealTime(shared, run);
    return { diagnosis: readsClock ? 'reads-clock' : 'deterministic', isolated };
  }
  if (!matchesIsolated(await run({ isolated: true })))
    return { diagnosis: 'nondeterministic', isolated };
  return {
    diagnosis: hasCrash(shared) && hasCrash(isolated) ? 'crashes' : 'has-globals',
    isolated,
  };
}

/** The runs of a test in ordinary processes, which a run in the simulated runtime replaces. */
interface Discarded {
  readonly runs: readonly LoopRun[];
  readonly excuse: ExcuseName;
}

/** Adds an excuse for each failure that only the discarded runs had. */
function withExcuses(outcome: SimulatedOutcome, discarded: Discarded): SimulatedOutcome {
  const remaining = new Set(symptomsIn(outcome.verdict).map(({ signature }) => signature));
  const claims = discarded.runs
    .flatMap((one) => symptomsIn(one.outcome.verdict))
    .filter(({ signature }) => !remaining.has(signature))
    .map(
      ({ by, name, signature }): Claim => ({
        ...(by === 'checker' || by === 'invariant'
          ? { kind: by, name }
          : { kind: 'liveness', name: 'progress' }),
        observation: excused([excuse(discarded.excuse, signature)]),
        tests: 1,
      }),
    );
  return { ...outcome, claims: [...outcome.claims, ...claims] };
}

/** Resolves with the first effect that differs between two runs of the test, if any does. */
type FindDifference = (spec: TestSpec, options: { isolated: true }) => Promise<string | undefined>;

/** Chooses the host for the tests of one system, and remembers a fallback. */
class LoopModes {
  #fallback: FallbackHost | undefined;
  #tests = 0;
  #comparisonDueAt = 1;
  #hasCompared = false;
  readonly #seenSignatures = new Set<string>();

  async run(
    given: TestSpec,
    run: RunTest,
    hasShim: () => boolean,
    findDifference: FindDifference,
  ): Promise<LoopRun> {
    let spec = given;
    const runTimed = async (options: LoopOptions, repeat?: Repeat) => {
      const [test, startMs] = [withOptions(spec, options), performance.now()];
      const outcome = await run(test, repeat);
      // Further runs must repeat this episode, and not search for another.
      if (repeat === undefined) spec = outcome.shortened ?? spec;
      return { spec: test, outcome, ms: performance.now() - startMs };
    };
    this.#tests += 1;
    let difference: string | undefined;
    let discarded: Discarded | undefined;
    if (this.#fallback === undefined) {
      const ordinary = await this.#runSharedOrCompare(runTimed);
      if (ordinary && 'outcome' in ordinary) return ordinary;
      discarded = ordinary;
      if (this.#fallback === 'shim') difference = await findDifference(spec, { isolated: true });
    }
    const untimed = { ...untimedFallback, ...(difference && { difference }) };
    const fallback = this.#fallback ?? 'shim';
    const isolated = fallback === 'isolated' || spec.seed % isolatedOneIn === 0;
    const { ms, ...ran } = await runTimed({
      ...(isolated && { isolated }),
      ...(fallback === 'shim' && { shim: true }),
    });
    const done = discarded ? { ...ran, outcome: withExcuses(ran.outcome, discarded) } : ran;
    this.#fallback = fallback;
    if (fallback === 'shim' && !hasShim()) return { ...done, fallbacks: { unrepeatable: untimed } };
    // An occasional run in the shared host tells the user how much faster the hunt could be.
    const shared = this.#isComparisonDue ? await runTimed({}).catch(() => undefined) : undefined;
    if (this.#isComparisonDue) this.#scheduleNextComparison();
    const cost: Fallback = { ...untimed, ms: shared ? ms : 0, plainMs: shared?.ms ?? 0 };
    return { ...done, fallbacks: { [fallback]: cost } };
  }

  get #isComparisonDue(): boolean {
    return this.#tests >= this.#comparisonDueAt;
  }

  #scheduleNextComparison(): void {
    this.#comparisonDueAt = Math.min(sampling.factor * this.#tests, this.#tests + sampling.longest);
  }

  /**
   * Runs the test in the shared host, and compares it with an isolated run if that is due. Returns
   * the run that counts. Any other result means that the test must run again in a fallback host.
   */
  async #runSharedOrCompare(run: RunWith): Promise<LoopRun | Discarded | undefined> {
    const shared = await run({}).catch((error: unknown) => {
      // The simulated runtime has its own loader, in which a module may still start.
      if (this.#tests === 1 && codeOf(error) === 'exited-at-start') return undefined;
      throw error;
    });
    if (shared === undefined || !this.#needsComparison(shared.outcome)) return shared;
    this.#hasCompared = true;
    const { diagnosis, isolated } = await diagnose(shared, run);
    const runs = { shared, isolated };
    const decision: Decision = decisions[diagnosis];
    if (decision.counts) return runs[decision.counts];
    this.#fallback = decision.fallback;
    this.#comparisonDueAt = this.#tests;
    return decision.excuse && { runs: Object.values(runs), excuse: decision.excuse };
  }

  #needsComparison(outcome: SimulatedOutcome): boolean {
    // A failure with a new signature is always compared.
    const { size } = this.#seenSignatures;
    for (const { signature } of symptomsIn(outcome.verdict)) this.#seenSignatures.add(signature);
    if (this.#seenSignatures.size > size) return true;
    const restarts = restartsIn(outcome);
    // The first test is compared too. Unless it had restarts, a further comparison stays due.
    if (!this.#hasCompared) {
      if (restarts > 0) this.#scheduleNextComparison();
      return true;
    }
    const isOverdue = this.#tests >= this.#comparisonDueAt + comparisonWaitMax;
    if (restarts > manyRestarts && this.#tests < this.#comparisonDueAt + 3 * comparisonWaitMax)
      return false;
    if (!this.#isComparisonDue || !(isOverdue || (restarts > 0 && restarts <= fewRestarts)))
      return false;
    this.#scheduleNextComparison();
    return true;
  }
}

/**
 * Runs a test in the host that the user has chosen, or else in the fastest one that is right for
 * the program. The result includes the test as it ran. `hasShim` tells whether the simulated
 * runtime can run the program on this platform.
 */
export async function runInLoop(
  spec: TestSpec,
  run: RunTest,
  hasShim: () => boolean,
  findDifference: FindDifference,
): Promise<LoopRun> {
  const { isolated, shim } = spec.sim?.stepLoop ?? {};
  if (isolated !== undefined || shim !== undefined) return { spec, outcome: await run(spec) };
  const modes = modesBySystem().get(spec.system) ?? new LoopModes();
  modesBySystem().set(spec.system, modes);
  return modes.run(spec, run, hasShim, findDifference);
}
