/**
 * Chooses the host of a program in the explorer and the step loop. One ordinary process for all
 * nodes and tests is fastest, but is right only if the program is deterministic and keeps nothing
 * in globals. So a sample of the tests, and every new failure, also runs with a process for each
 * start of a node.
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
import type { Run } from './runner.ts';

type LoopOptions = NonNullable<NonNullable<TestSpec['sim']>['stepLoop']>;
type RunWith = (options: LoopOptions) => Promise<LoopRun>;

export interface LoopRun extends Run<SimulatedOutcome> {
  readonly fallbacks?: Fallbacks;
}

interface Decision {
  /** The run of the test that counts. Without one, the test runs again in the fallback. */
  readonly counts?: 'shared' | 'isolated';
  /** The host of all later tests. */
  readonly fallback?: FallbackHost;
  /** For the failures that the test no longer has in the fallback. */
  readonly excuse?: ExcuseName;
}

/** By what `diagnose` has found out about the program. */
const decisions = {
  deterministic: { counts: 'shared' },
  // When a shared process exits, it takes the other nodes' effects with it, and any may be the
  // cause.
  crashes: { counts: 'isolated' },
  'has-globals': { fallback: 'isolated' },
  'reads-clock': { fallback: 'shim', excuse: 'real-clock' },
  nondeterministic: { fallback: 'shim', excuse: 'unrepeated-failure' },
} as const satisfies Record<string, Decision>;

/** The intervals between two comparisons grow by this factor, up to a limit. */
const sampling = { factor: 5, longest: 1000 };
/**
 * A comparison waits this many tests for one with a few restarts, each of which costs a process.
 */
const restartPatience = 6;
const fewRestarts = 3;
/** It waits three times as long to avoid a test with more than these. */
const manyRestarts = 15;
/**
 * In the simulated runtime, runs in one process and in many differ anyway, so some tests have many.
 */
const isolatedOneIn = 8;

const states = perCommand(() => new Map<string, LoopModes>());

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

/**
 * Whether a run has failed only because a node reads the system's clock, which hardly advances in
 * an ordinary process. The simulated runtime also changes random numbers and the order of threads,
 * so the stall must end there, and return once that runtime's clock is frozen.
 */
async function waitsForRealTime({ outcome }: LoopRun, run: RunWith): Promise<boolean> {
  if (!hasStall(outcome) || symptomsIn(outcome.verdict).some(({ by }) => by !== 'liveness'))
    return false;
  // A program that the runtime cannot run keeps its failure.
  const outcomeIn = async (options: LoopOptions) =>
    (await run(options).catch(() => undefined))?.outcome;
  const running = await outcomeIn({ shim: true });
  if (!running || running.verdict.kind === 'undecided' || hasStall(running)) return false;
  const frozen = await outcomeIn({ shim: true, frozenClock: true });
  return frozen !== undefined && hasStall(frozen);
}

/** Compares the runs of one test in one ordinary process and with a process for each start. */
async function diagnose(
  shared: LoopRun,
  isolated: LoopRun,
  run: RunWith,
): Promise<keyof typeof decisions> {
  const isSame = ({ outcome }: LoopRun): boolean =>
    outcome.traceHash === isolated.outcome.traceHash;
  if (isSame(shared))
    return (await waitsForRealTime(shared, run)) ? 'reads-clock' : 'deterministic';
  if (!isSame(await run({ isolated: true }))) return 'nondeterministic';
  return hasCrash(shared) && hasCrash(isolated) ? 'crashes' : 'has-globals';
}

/** The ordinary runs of a test, which a run in the simulated runtime replaces. */
interface Discarded {
  readonly runs: readonly LoopRun[];
  readonly excuse: ExcuseName;
}

/** Adds an excuse for each failure that only the discarded runs had. */
function withExcuses(outcome: SimulatedOutcome, discarded: Discarded): SimulatedOutcome {
  const kept = new Set(symptomsIn(outcome.verdict).map(({ signature }) => signature));
  const claims = discarded.runs
    .flatMap((one) => symptomsIn(one.outcome.verdict))
    .filter(({ signature }) => !kept.has(signature))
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

type RunTest = (spec: TestSpec) => Promise<SimulatedOutcome>;

/** Resolves with the first effect that differs between two runs of the test, if any does. */
type FindDifference = (spec: TestSpec, options: { isolated: true }) => Promise<string | undefined>;

class LoopModes {
  #fallback: FallbackHost | undefined;
  #tests = 0;
  #dueAt = 1;
  #hasCompared = false;
  readonly #compared = new Set<string>();

  async run(
    given: TestSpec,
    run: RunTest,
    hasShim: () => boolean,
    findDifference: FindDifference,
    isFollowed: boolean,
  ): Promise<LoopRun> {
    let spec = given;
    const timed = async (options: LoopOptions) => {
      const [test, startMs] = [withOptions(spec, options), performance.now()];
      const outcome = await run(test);
      // Further runs must repeat this episode, and not search for another.
      spec = outcome.shortened ?? spec;
      return { spec: test, outcome, ms: performance.now() - startMs };
    };
    this.#tests += 1;
    let difference: string | undefined;
    let discarded: Discarded | undefined;
    if (this.#fallback === undefined) {
      const plain = await this.#plain(timed, isFollowed);
      if (plain && 'outcome' in plain) return plain;
      discarded = plain;
      if (this.#fallback === 'shim') difference = await findDifference(spec, { isolated: true });
    }
    const untimed = { ...untimedFallback, ...(difference && { difference }) };
    const fallback = this.#fallback ?? 'shim';
    const isolated = fallback === 'isolated' || spec.seed % isolatedOneIn === 0;
    const { ms, ...ran } = await timed({
      ...(isolated && { isolated }),
      ...(fallback === 'shim' && { shim: true }),
    });
    const done = discarded ? { ...ran, outcome: withExcuses(ran.outcome, discarded) } : ran;
    this.#fallback = fallback;
    if (fallback === 'shim' && !hasShim()) return { ...done, fallbacks: { unrepeatable: untimed } };
    // The user should know what the remedy would gain.
    const plain = this.#isDue ? await timed({}).catch(() => undefined) : undefined;
    if (this.#isDue) this.#postpone();
    const cost: Fallback = { ...untimed, ms: plain ? ms : 0, plainMs: plain?.ms ?? 0 };
    return { ...done, fallbacks: { [fallback]: cost } };
  }

  get #isDue(): boolean {
    return this.#tests >= this.#dueAt;
  }

  #postpone(): void {
    this.#dueAt = Math.min(sampling.factor * this.#tests, this.#tests + sampling.longest);
  }

  /** Returns the run that counts, unless the test must run again in a fallback. */
  async #plain(run: RunWith, isFollowed: boolean): Promise<LoopRun | Discarded | undefined> {
    const shared = await run({}).catch((error: unknown) => {
      // The simulated runtime has its own loader, in which a module may still start.
      if (this.#tests === 1 && codeOf(error) === 'exited-at-start') return undefined;
      throw error;
    });
    if (shared === undefined || !this.#needsComparison(shared.outcome, isFollowed)) return shared;
    this.#hasCompared = true;
    const runs = { shared, isolated: await run({ isolated: true }) };
    const decision: Decision = decisions[await diagnose(shared, runs.isolated, run)];
    if (decision.counts) return runs[decision.counts];
    this.#fallback = decision.fallback;
    this.#dueAt = this.#tests;
    return decision.excuse && { runs: Object.values(runs), excuse: decision.excuse };
  }

  #needsComparison(outcome: SimulatedOutcome, isFollowed: boolean): boolean {
    const { size } = this.#compared;
    for (const { signature } of symptomsIn(outcome.verdict)) this.#compared.add(signature);
    if (this.#compared.size > size) return true;
    const restarts = restartsIn(outcome);
    if (!this.#hasCompared) {
      // No hunt may pass without this one, but a failure should not wait for it.
      if (!isFollowed && restarts > 0) this.#postpone();
      return !isFollowed;
    }
    const isOverdue = this.#tests >= this.#dueAt + restartPatience;
    if (restarts > manyRestarts && this.#tests < this.#dueAt + 3 * restartPatience) return false;
    if (!this.#isDue || !(isOverdue || (restarts > 0 && restarts <= fewRestarts))) return false;
    this.#postpone();
    return true;
  }
}

/**
 * The result has the test as it ran. A host that the user has chosen stays. `hasShim` tells whether
 * the simulated runtime can run the program on this platform. For `isFollowed`, see `Origin`.
 */
export async function runInLoop(
  spec: TestSpec,
  run: RunTest,
  hasShim: () => boolean,
  findDifference: FindDifference,
  isFollowed = false,
): Promise<LoopRun> {
  const { isolated, shim } = spec.sim?.stepLoop ?? {};
  if (isolated !== undefined || shim !== undefined) return { spec, outcome: await run(spec) };
  const modes = states().get(spec.system) ?? new LoopModes();
  states().set(spec.system, modes);
  return modes.run(spec, run, hasShim, findDifference, isFollowed);
}
