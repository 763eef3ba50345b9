/**
 * Chooses how the step loop runs a program. One ordinary process for all nodes and tests is
 * fastest, but is right only if the program repeats by itself and keeps nothing in globals. So a
 * sample of the tests, and every new failure, also runs with a process for each start of a node.
 */

import { perCommand } from '#packages/core/command-scope';
import { codeOf } from '#packages/core/error-code';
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
const sampling = { factor: 3, longest: 1000 };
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

/**
 * Whether a stall ends in the simulated runtime, where the system's clock follows virtual time. As
 * an ordinary process, a node that reads that clock never times out, and stalls alike in every run.
 */
async function waitsForRealTime(
  { outcome }: LoopRun,
  run: (mode: Mode) => Promise<LoopRun>,
): Promise<boolean> {
  const isStall = ({ verdict }: SimulatedOutcome): boolean =>
    verdict.kind === 'failed' && verdict.by === 'liveness';
  if (!isStall(outcome)) return false;
  // A program that the runtime cannot run keeps its failure.
  const simulated = (await run({ shim: true }).catch(() => undefined))?.outcome;
  return simulated !== undefined && simulated.verdict.kind !== 'undecided' && !isStall(simulated);
}

type RunTest = (spec: TestSpec) => Promise<SimulatedOutcome>;

/** Resolves with the first effect that differs between two runs of the test, if any does. */
type FindDifference = (spec: TestSpec, mode: { isolated: true }) => Promise<string | undefined>;

class LoopModes {
  #fallback: keyof Mode | undefined;
  #tests = 0;
  #dueAt = 1;
  readonly #compared = new Set<string>();

  async run(
    spec: TestSpec,
    run: RunTest,
    hasShim: () => boolean,
    findDifference: FindDifference,
  ): Promise<LoopRun> {
    const timed = async (mode: Mode) => {
      const [test, startMs] = [inMode(spec, mode), performance.now()];
      return { spec: test, outcome: await run(test), ms: performance.now() - startMs };
    };
    this.#tests += 1;
    let difference: string | undefined;
    if (this.#fallback === undefined) {
      const plain = await this.#plain(timed);
      if (this.#fallback === undefined && plain) return plain;
      if (this.#fallback === 'shim') difference = await findDifference(spec, { isolated: true });
    }
    const untimed = { ...untimedFallback, ...(difference && { difference }) };
    const fallback = this.#fallback ?? 'shim';
    const isolated = fallback === 'isolated' || spec.seed % isolatedOneIn === 0;
    const { ms, ...done } = await timed({
      ...(isolated && { isolated }),
      ...(fallback === 'shim' && { shim: true }),
    });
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

  /** Undefined if the program does not start as an ordinary process. */
  async #plain(run: (mode: Mode) => Promise<LoopRun>): Promise<LoopRun | undefined> {
    const shared = await run({}).catch((error: unknown) => {
      // The simulated runtime has its own loader, in which a module may still start.
      if (this.#tests === 1 && codeOf(error) === 'exited-at-start') return undefined;
      throw error;
    });
    if (shared === undefined || !this.#needsComparison(shared.outcome)) return shared;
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
    return undefined;
  }

  async #repeats({ outcome }: LoopRun, run: (mode: Mode) => Promise<LoopRun>): Promise<boolean> {
    return (await run({ isolated: true })).outcome.traceHash === outcome.traceHash;
  }

  #needsComparison(outcome: SimulatedOutcome): boolean {
    const { size } = this.#compared;
    for (const { signature } of symptomsIn(outcome.verdict)) this.#compared.add(signature);
    if (this.#compared.size > size) return true;
    const isOverdue = this.#tests === 1 || this.#tests >= this.#dueAt + restartPatience;
    const restarts = restartsIn(outcome);
    if (restarts > manyRestarts && this.#tests < this.#dueAt + 3 * restartPatience) return false;
    if (!this.#isDue || !(isOverdue || (restarts > 0 && restarts <= fewRestarts))) return false;
    // The first test shows whether the program repeats at all.
    if (this.#tests > 1 || restarts > 0) this.#postpone();
    return true;
  }
}

/**
 * The result has the test as it ran. A mode that the user has chosen stays. `hasShim` tells whether
 * the simulated runtime can run the program on this platform.
 */
export async function runInLoop(
  spec: TestSpec,
  run: RunTest,
  hasShim: () => boolean,
  findDifference: FindDifference,
): Promise<LoopRun> {
  const { isolated, shim } = spec.sim?.stepLoop ?? {};
  if (isolated !== undefined || shim !== undefined) return { spec, outcome: await run(spec) };
  const modes = states().get(spec.system) ?? new LoopModes();
  states().set(spec.system, modes);
  return modes.run(spec, run, hasShim, findDifference);
}
