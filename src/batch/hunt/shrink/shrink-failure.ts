/**
 * Turns a failed run into a small repro, in either world:
 *
 *     script the operations  ->  try the guesses  ->  shrink (shrink.ts)  ->  run the smallest test again  ->  amplify a rare failure
 *
 * A candidate fails if one of its runs fails in the same way. A deterministic world needs one run for that, a real cluster several.
 */

import type { Verdict } from '../../../run/analyze/verdict.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { operationsIn, originOf, type Repro, reproOf, scripted } from '../repro/repro.ts';
import type { Rate } from '../repro/reproduction-rate.ts';
import { type Outcome, type Run, type RunTest, repeated, reproduce } from '../runner.ts';
import { amplifications } from './amplify.ts';
import { guesses } from './guesses.ts';
import { type ScriptedTest, type ShrinkOptions, shrink } from './shrink.ts';

type Pass = Pick<ShrinkOptions, 'seeds' | 'isCostly' | 'shownMs'>;

/** How one world runs the candidates of a failure. */
export interface Candidates<O extends Outcome> {
  readonly run: RunTest<O>;
  /** Runs before a candidate counts as passing. At least 1. */
  readonly runsPerCandidate: number;
  /** The passes of the shrinker, given the first failing run of a script. They continue until the test is readable. */
  passes(first: O): readonly Pass[];
  isReadable?(test: TestSpec): boolean;
  /** In a deterministic world: runs the final test with every check and a trace hash. Otherwise its failure rate is measured. */
  record?(spec: TestSpec): Promise<O>;
  /** Deletes the files of a run that is no longer needed. */
  discard?(outcome: O): void;
}

export interface ShrinkLimits {
  /** No candidate starts after this time. Running the final test again takes extra, and a rare failure gets as long again to be amplified. */
  readonly budgetMs: number;
  /** Aborting returns the smallest test so far. */
  readonly signal?: AbortSignal | undefined;
  /** Called after every run, with the number of runs. */
  readonly onRun?: ((runs: number) => void) | undefined;
}

/** Whether a client's checker or only the comparison of replicas shows a divergence depends on which keys are read. */
const isSameDivergence = (verdict: Verdict, failure: Repro['failure']): boolean =>
  verdict.kind === 'failed' &&
  [verdict, failure].every(({ by }) => by === 'checker') &&
  [verdict.name, failure.name].includes('replicas');

/** Runs one candidate at a time, and discards all runs but the smallest failing one. */
export const shrinkFailure = <O extends Outcome>(
  failed: Run<O>,
  candidates: Candidates<O>,
  limits: ShrinkLimits,
): Promise<Repro> => new FailureShrinker(failed, candidates, limits).repro();

class FailureShrinker<O extends Outcome> {
  readonly #original: Run<O>;
  readonly #failure: Repro['failure'];
  readonly #candidates: Candidates<O>;
  readonly #limits: ShrinkLimits;
  readonly #deadlineMs: number;
  #smallest: Run<O>;
  #runs = 0;
  /** fast-check returns at its time limit without waiting for the candidate that is running. */
  #running: Promise<unknown> = Promise.resolve();

  constructor(failed: Run<O>, candidates: Candidates<O>, limits: ShrinkLimits) {
    const { verdict } = failed.outcome;
    if (verdict.kind !== 'failed') throw new TypeError('only a failed run can be shrunk');
    this.#failure = verdict;
    this.#original = failed;
    this.#smallest = failed;
    this.#candidates = candidates;
    this.#limits = limits;
    this.#deadlineMs = performance.now() + limits.budgetMs;
  }

  async repro(): Promise<Repro> {
    const script = scripted(this.#original);
    for (const start of [...guesses(script, this.#original.outcome.evidence), script]) {
      if (!(await this.#fails(start))) continue;
      await this.#shrink(start);
      break;
    }
    const { spec } = this.#smallest;
    const outcome = await this.#candidates.record?.(spec);
    if (outcome !== undefined) return reproOf({ spec, outcome }, this.#origin());
    const again = await this.#amplify(await this.#failureRate(spec));
    const amplified = this.#smallest.spec !== spec && ({ amplified: true } as const);
    return { ...reproOf(this.#smallest, this.#origin()), again, ...amplified };
  }

  /** Replaces the test by the amplification that fails most often, if any fails more often than it does. Returns the final rate. */
  async #amplify(rate: Rate): Promise<Rate> {
    const deadlineMs = performance.now() + this.#limits.budgetMs;
    const { runsPerCandidate } = this.#candidates;
    let best = rate;
    for (const spec of amplifications(this.#smallest)) {
      if (best.failed === best.runs || this.#nowMs() + spec.time * 1000 > deadlineMs) break;
      const tried = { runs: 0, failed: 0 };
      const isOver = (): boolean =>
        this.#limits.signal?.aborted === true ||
        (best !== tried && tried.failed + runsPerCandidate - tried.runs <= best.failed);
      for await (const run of this.#runsOf(spec, isOver)) {
        tried.runs += 1;
        if (run.isSame) tried.failed += 1;
        if (tried.failed > best.failed) best = tried;
        this.#keepIf(run.isSame && best === tried, run);
      }
    }
    return best;
  }

  async #shrink(start: ScriptedTest): Promise<void> {
    const fails = (candidate: ScriptedTest): Promise<boolean> => {
      const running = this.#fails(candidate);
      this.#running = running;
      return running;
    };
    const nowMs = (): number => this.#nowMs();
    let test = start;
    for (const pass of this.#candidates.passes(this.#smallest.outcome)) {
      const budgetMs = this.#deadlineMs - nowMs();
      if (budgetMs <= 0) return;
      ({ test } = await shrink(test, { ...pass, fails, budgetMs, nowMs }));
      await this.#running;
      if (this.#candidates.isReadable?.(test) === true) return;
    }
  }

  async #fails(spec: TestSpec): Promise<boolean> {
    for await (const run of this.#runsOf(spec, () => this.#nowMs() >= this.#deadlineMs)) {
      const isKept = run.isSame || isSameDivergence(run.outcome.verdict, this.#failure);
      this.#keepIf(isKept, run);
      if (isKept) return true;
    }
    return false;
  }

  /** Keeps the failing run with the fewest operations. */
  async #failureRate(spec: TestSpec): Promise<Rate> {
    let [runs, failed] = [0, 0];
    for await (const run of this.#runsOf(spec, () => this.#limits.signal?.aborted === true)) {
      runs += 1;
      if (run.isSame) failed += 1;
      this.#keepIf(run.isSame && operationsIn(run) <= operationsIn(this.#smallest), run);
    }
    // After an interruption, the known failing run is the only sample.
    return runs === 0 ? { runs: 1, failed: 1 } : { runs, failed };
  }

  #runsOf(spec: TestSpec, isOver: () => boolean) {
    const { run, runsPerCandidate } = this.#candidates;
    return reproduce(this.#failure, repeated(spec, runsPerCandidate), run, isOver);
  }

  #keepIf(isKept: boolean, run: Run<O>): void {
    this.#runs += 1;
    this.#limits.onRun?.(this.#runs);
    this.#candidates.discard?.((isKept ? this.#smallest : run).outcome);
    if (isKept) this.#smallest = run;
  }

  /** An interruption uses up all remaining time. */
  #nowMs(): number {
    return this.#limits.signal?.aborted === true ? Infinity : performance.now();
  }

  #origin(): Repro['origin'] {
    return { ...originOf(this.#original), tried: this.#runs };
  }
}
