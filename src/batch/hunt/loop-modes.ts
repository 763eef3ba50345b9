/**
 * Chooses how the step loop runs a program. One ordinary process for all nodes and tests is
 * fastest, but is right only if the program repeats by itself and keeps nothing in globals. So a
 * sample of the tests, and every new failure, also runs with a process for each start of a node.
 */

import type { Claim } from '#packages/core/claim';
import { perCommand } from '#packages/core/command-scope';
import { codeOf } from '#packages/core/error-code';
import { type ExcuseName, excuse, excused } from '#packages/core/excuse';
import { symptomsIn } from '../../run/analyze/verdict.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { type Fallback, type Fallbacks, untimedFallback } from '../formats/hunt-coverage.ts';
import type { Run } from './runner.ts';

type Mode = NonNullable<NonNullable<TestSpec['sim']>['stepLoop']>;

export interface LoopRun extends Run<SimulatedOutcome> {
  readonly fallbacks?: Fallbacks;
}

/** The intervals between two comparisons grow by this factor, up to a limit. */
const sampling = { factor: 5, longest: 1000 };
/**
 * A comparison waits this many tests for one with a few restarts, each of which costs a process.
 */
const restartPatience = 6;
const fewRestarts = 3;
/** It waits three times as long to avoid a test with more than these. */
const manyRestarts = 15;
/** Under the shim, runs in one process and in many differ anyway, so some tests have many. */
const isolatedOneIn = 8;

const states = perCommand(() => new Map<string, LoopModes>());

const inMode = (spec: TestSpec, stepLoop: Mode): TestSpec => ({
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
async function waitsForRealTime(
  { outcome }: LoopRun,
  run: (mode: Mode) => Promise<LoopRun>,
): Promise<boolean> {
  if (!hasStall(outcome) || symptomsIn(outcome.verdict).some(({ by }) => by !== 'liveness'))
    return false;
  // A program that the runtime cannot run keeps its failure.
  const outcomeIn = async (mode: Mode) => (await run(mode).catch(() => undefined))?.outcome;
  const running = await outcomeIn({ shim: true });
  if (!running || running.verdict.kind === 'undecided' || hasStall(running)) return false;
  const frozen = await outcomeIn({ shim: true, frozenClock: true });
  return frozen !== undefined && hasStall(frozen);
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
type FindDifference = (spec: TestSpec, mode: { isolated: true }) => Promise<string | undefined>;

class LoopModes {
  #fallback: keyof Mode | undefined;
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
    const timed = async (mode: Mode) => {
      const [test, startMs] = [inMode(spec, mode), performance.now()];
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
  async #plain(
    run: (mode: Mode) => Promise<LoopRun>,
    isFollowed: boolean,
  ): Promise<LoopRun | Discarded | undefined> {
    const shared = await run({}).catch((error: unknown) => {
      // The simulated runtime has its own loader, in which a module may still start.
      if (this.#tests === 1 && codeOf(error) === 'exited-at-start') return undefined;
      throw error;
    });
    if (shared === undefined || !this.#needsComparison(shared.outcome, isFollowed)) return shared;
    this.#hasCompared = true;
    const { traceHash } = shared.outcome;
    const isolated = await run({ isolated: true });
    const isSame = isolated.outcome.traceHash === traceHash;
    if (isSame && !(await waitsForRealTime(shared, run))) return shared;
    // When a shared process exits, it takes the other nodes' effects with it, and any may be the
    // cause.
    if (!isSame && hasCrash(shared) && hasCrash(isolated) && (await this.#repeats(isolated, run)))
      return isolated;
    this.#fallback = !isSame && (await this.#repeats(isolated, run)) ? 'isolated' : 'shim';
    this.#dueAt = this.#tests;
    if (this.#fallback === 'isolated') return undefined;
    return { runs: [shared, isolated], excuse: isSame ? 'real-clock' : 'unrepeated-failure' };
  }

  async #repeats({ outcome }: LoopRun, run: (mode: Mode) => Promise<LoopRun>): Promise<boolean> {
    return (await run({ isolated: true })).outcome.traceHash === outcome.traceHash;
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
 * The result has the test as it ran. A mode that the user has chosen stays. `hasShim` tells whether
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
