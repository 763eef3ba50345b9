/**
 * Turns a failed run into a small repro, in either world:
 *
 *     script the operations  ->  try the guesses  ->  shrink (shrink.ts)  ->  run the smallest test again  ->  amplify a rare failure
 *
 * A candidate fails if one of its runs shows the same signature. A deterministic world needs one
 * run for that, a real cluster several.
 *
 * A candidate is a smaller test to try, and a signature is the text that identifies a failure
 * across runs. To script is to replace the workload's generator by the operations that it produced.
 * Guesses and hints cut a test down to the time or the key of its failure. To amplify is to repeat
 * the faults, so that a rare failure becomes frequent. A test of stepped nodes is an episode, a
 * list of actions, which episode.ts shrinks.
 */

import { Interrupted } from '#packages/core/errors';
import { symptomsIn } from '../../../run/analyze/verdict.ts';
import type { Outcome } from '../../../run/outcome.ts';
import { stallsItself } from '../../../run/spec/sim-options.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type BudgetClock, budgetClock } from '../../budget-clock.ts';
import { showing } from '../known/match.ts';
import {
  notRepeated,
  operationsIn,
  originOf,
  type Repro,
  reproOf,
  scripted,
} from '../repro/repro.ts';
import type { Rate } from '../repro/reproduction-rate.ts';
import { asPlayed, type Run } from '../runner.ts';
import { amplifications } from './amplify.ts';
import { shrinkEpisode, withNeededLosses } from './episode.ts';
import { removeStalls } from './goroutines.ts';
import { guesses } from './guesses.ts';
import { race } from './race.ts';
import {
  fewFaults,
  type Hints,
  type ScriptedTest,
  type ShrinkOptions,
  shrinkWithHints,
  sizeOf,
} from './shrink.ts';

/** The settings of one pass, which is one complete run of the steps in shrink.ts. */
type Pass = Pick<ShrinkOptions, 'seeds' | 'isCostly' | 'shownMs'>;

/** How one world runs the candidates of a failure. */
export interface Candidates<O extends Outcome> {
  /** Runs a test as `RunTest` does. The `upcoming` tests follow if this one passes. */
  run(spec: TestSpec, signal?: AbortSignal, upcoming?: readonly TestSpec[]): Promise<O | undefined>;
  /**
   * Derives hints from a failing run of this test. Only a world whose runs are both deterministic
   * and costly provides it.
   */
  hints?(test: ScriptedTest, outcome: O): Hints;
  /** How often a candidate must pass before it counts as passing. At least 1. */
  readonly runsPerCandidate: number;
  /**
   * Returns the settings of each pass, given a failing run of the scripted test. The remaining
   * passes are skipped once the test `isReadable`.
   */
  passes(first: O): readonly Pass[];
  /** Whether the test is small enough to need no further pass. */
  isReadable?(test: TestSpec): boolean;
  /**
   * Runs the final test with every check and a trace hash. Only a deterministic world provides it;
   * elsewhere the test's failure rate is measured instead.
   */
  readonly record?: (spec: TestSpec, traceHash: string | undefined) => Promise<O>;
  /** Deletes the files of a run that is no longer needed. */
  discard?(outcome: O): void;
}

export interface ShrinkLimits {
  /**
   * The time for all runs, including the final repetitions and amplification. A real run is
   * interrupted when it is used up.
   */
  readonly budgetMs: number;
  /** The clock of `budgetMs`. Default: time. The candidates' runs must charge their own work. */
  readonly clock?: BudgetClock;
  /**
   * Once the test has few faults, the search ends after this many runs that remove nothing. It
   * applies only to candidates with `hints`. Default: no limit.
   */
  readonly patience?: number;
  /** The number of runs of earlier searches, whose seeds this one avoids. */
  readonly tried?: number;
  /** Aborting returns the smallest test so far. */
  readonly signal?: AbortSignal | undefined;
  /** Called after every run, with the number of runs. */
  readonly onRun?: ((runs: number) => void) | undefined;
  /** Called with each smaller test that fails. */
  readonly onSmaller?: (run: Run) => void | Promise<void>;
}

/**
 * The time to reserve for the end of a simulated search, in runs: the final test is recorded in a
 * new process, and runs again for its report.
 */
const runsPerRecord = 3;

/**
 * If the test has goroutine delays, a fruitless run counts as only this fraction of a run against
 * `patience`, because bisecting the delay sites takes many runs.
 */
const patiencePerDelayedRun = 1 / 3;

/**
 * The runs to reserve for removing the goroutine delays of an async node. They suffice to find four
 * delays that the failure needs.
 */
const runsToRemoveDelays = 40;

/**
 * The fraction of an episode's budget that is reserved for full tests, which confirm what the
 * explorer's quick checks have removed.
 */
const confirmingShare = 1 / 3;

/** Whether `test` is smaller than `than`. Any script is smaller than a generated workload. */
const isSmaller = (test: TestSpec, than: TestSpec): boolean =>
  !than.operations || sizeOf(test as ScriptedTest) < sizeOf(than as ScriptedTest);

/**
 * Shrinks a failed run to a repro, preserving the failure that its verdict names. It runs one
 * candidate at a time, and discards all runs but the smallest failing one.
 */
export const shrinkFailure = <O extends Outcome>(
  failed: Run<O>,
  candidates: Candidates<O>,
  limits: ShrinkLimits,
): Promise<Repro> => new FailureShrinker(asPlayed(failed), candidates, limits).repro();

class FailureShrinker<O extends Outcome> {
  readonly #original: Run<O>;
  readonly #signature: string;
  readonly #candidates: Candidates<O>;
  readonly #limits: ShrinkLimits;
  readonly #clock: BudgetClock;
  readonly #deadlineMs: number;
  /** Interrupts the current run when the budget is used up. */
  readonly #timeout = new AbortController();
  #smallest: Run<O>;
  /**
   * The failure rate of the smallest test while it was a candidate, which is used if there is no
   * time to repeat it.
   */
  #candidateRate: Rate = notRepeated;
  #runs = 0;
  #patience: number;
  /** The durations of the latest run and of the smallest failing one. */
  #lastMs = 0;
  #smallestMs = 0;
  /** The least time that a run took beyond its workload. */
  #overheadMs: number | undefined;
  /**
   * Whether every candidate that failed did so in its first run. It is undefined until one has
   * failed.
   */
  #isReliable: boolean | undefined;

  constructor(failed: Run<O>, candidates: Candidates<O>, limits: ShrinkLimits) {
    const [symptom] = symptomsIn(failed.outcome.verdict);
    if (symptom === undefined) throw new TypeError('only a failed run can be shrunk');
    this.#signature = symptom.signature;
    this.#original = failed;
    this.#smallest = failed;
    this.#candidates = candidates;
    this.#limits = limits;
    this.#patience = (candidates.hints && limits.patience) ?? Infinity;
    this.#clock = limits.clock ?? budgetClock();
    this.#deadlineMs = this.#clock.nowMs() + limits.budgetMs;
  }

  async repro(): Promise<Repro> {
    await (this.#original.spec.episode ? this.#shrinkEpisode() : this.#shrinkSchedule());
    if (stallsItself(this.#smallest.spec)) await this.#removeDelays();
    const isOver = (): boolean => this.#leftMs() <= 0;
    const spec = await withNeededLosses(this.#smallest.spec, isOver, this.#clock.spend);
    const recorded = await this.#candidates.record?.(spec, this.#smallest.outcome.traceHash);
    const outcome = recorded && (showing(this.#signature, recorded) ?? recorded);
    if (outcome !== undefined) return reproOf({ spec, outcome }, this.#origin());
    const again = await this.#amplify(await this.#failureRate(spec));
    const amplified = this.#smallest.spec !== spec && ({ amplified: true } as const);
    return { ...reproOf(this.#smallest, this.#origin()), again, ...amplified };
  }

  #shrinkEpisode(): Promise<void> {
    return shrinkEpisode({
      smallest: () => this.#smallest,
      fails: (test) => this.#fails(test, undefined, () => this.#isOutOfTime(0)),
      spend: this.#clock.spend,
      isOver: () => this.#isSearchOver(),
      isQuickOver: () =>
        this.#isSearchOver() || this.#leftMs() <= confirmingShare * this.#limits.budgetMs,
    });
  }

  async #shrinkSchedule(): Promise<void> {
    const start = await this.#firstScript();
    if (start !== undefined) await this.#shrink(start);
  }

  /**
   * Returns the test from which shrinking starts: the original with its operations scripted, and
   * cut down by a hint or a guess if that still fails. Returns undefined if the failure does not
   * recur with a script.
   */
  async #firstScript(): Promise<ScriptedTest | undefined> {
    const { spec: given, outcome } = this.#original;
    const script = given.operations ? (given as ScriptedTest) : scripted(this.#original);
    const hints = this.#candidates.hints?.(script, outcome);
    const cuts =
      hints?.trimmed ?? (this.#candidates.record ? [] : guesses(script, outcome.evidence));
    for (const cut of cuts) if (await this.#fails(cut)) return cut;
    // With hints, the uncut script is not run: even if it passes, smaller candidates may fail with
    // other seeds.
    if (hints !== undefined) return script;
    return script === given || (await this.#fails(script)) ? script : undefined;
  }

  /**
   * Replaces the test by the amplification that fails most often, if any fails more often than it
   * does. Returns the final rate.
   */
  async #amplify(rate: Rate): Promise<Rate> {
    const tests = amplifications(this.#smallest).filter((test) => this.#fitsBudget(test));
    if (rate.failed === rate.runs || tests.length === 0) return rate;
    const rates = new Map<TestSpec, Rate & { readonly failingRun?: Run<O> }>();
    const runsLimit = this.#runs + this.#candidates.runsPerCandidate * tests.length;
    const fails = async (spec: TestSpec): Promise<boolean | undefined> => {
      const { value: run } = await this.#runsOf(spec, () => this.#runs >= runsLimit).next();
      if (!run) return undefined;
      const {
        runs = 0,
        failed = 0,
        failingRun = run.isSame ? run : undefined,
      } = rates.get(spec) ?? {};
      rates.set(spec, {
        runs: runs + 1,
        failed: failed + Number(run.isSame),
        ...(failingRun && { failingRun }),
      });
      if (failingRun !== run) this.#candidates.discard?.(run.outcome);
      return run.isSame;
    };
    const winner = await race(
      (test) => test,
      tests,
      fails,
      () => false,
    );
    let best = rate;
    for (const [test, { failingRun, ...ownRate }] of rates) {
      const isBetter = test === winner && ownRate.failed / ownRate.runs > rate.failed / rate.runs;
      if (isBetter) best = ownRate;
      if (failingRun) this.#keepIf(isBetter, failingRun);
    }
    return best;
  }

  async #shrink(start: ScriptedTest): Promise<void> {
    const fails = this.#fails.bind(this);
    const nowMs = (): number => (this.#isSearchOver() ? Infinity : this.#clock.nowMs());
    const hintsFor = (best: ScriptedTest) => this.#candidates.hints?.(best, this.#smallest.outcome);
    let test = start;
    for (const pass of this.#candidates.passes(this.#smallest.outcome)) {
      const budgetMs = this.#deadlineMs - nowMs();
      if (budgetMs <= 0) return;
      const seedOffset = (this.#limits.tried ?? 0) + this.#runs;
      const options = { ...pass, fails, budgetMs, nowMs, hintsFor, seedOffset };
      ({ test } = await shrinkWithHints(test, options));
      if (this.#candidates.isReadable?.(test) === true) return;
    }
  }

  /**
   * Removes the goroutine delays that the failure does not need. This step comes last, because any
   * other change to the test would move the delays.
   */
  async #removeDelays(): Promise<void> {
    const isOver = (): boolean => this.#isOutOfTime(0);
    await removeStalls(this.#smallest.spec, (test) => this.#fails(test, undefined, isOver));
  }

  /** Whether the test shows the failure in one of its runs, which then becomes the smallest run. */
  async #fails(
    spec: TestSpec,
    upcoming?: readonly TestSpec[],
    isOver = (): boolean => this.#isSearchOver(),
  ): Promise<boolean> {
    let runs = 0;
    for await (const run of this.#runsOf(spec, isOver, upcoming)) {
      runs += 1;
      if (!run.isSame || !isSmaller(spec, this.#smallest.spec)) this.#losePatience();
      this.#keepIf(run.isSame, run);
      if (!run.isSame) continue;
      this.#candidateRate = { runs, failed: 1 };
      this.#isReliable = this.#isReliable !== false && runs === 1;
      await this.#limits.onSmaller?.(run);
      return true;
    }
    return false;
  }

  #losePatience(): void {
    const { schedule, sim } = this.#smallest.spec;
    if (schedule.length <= fewFaults)
      this.#patience -= sim?.goroutines?.stalls ? patiencePerDelayedRun : 1;
  }

  /**
   * Repeats the test to measure its failure rate, and keeps the failing run with the fewest
   * operations.
   */
  async #failureRate(spec: TestSpec): Promise<Rate> {
    let [runs, failed] = [0, 0];
    for await (const run of this.#runsOf(spec, () => false)) {
      runs += 1;
      if (run.isSame) failed += 1;
      this.#keepIf(run.isSame && operationsIn(run) <= operationsIn(this.#smallest), run);
    }
    return runs === 0 ? this.#candidateRate : { runs, failed };
  }

  /**
   * Yields up to `runsPerCandidate` runs of a test. `isSame` marks those that show the failure that
   * is being shrunk.
   */
  async *#runsOf(spec: TestSpec, isOver: () => boolean, upcoming?: readonly TestSpec[]) {
    for (let left = this.#candidates.runsPerCandidate; left > 0; left -= 1) {
      const outcome =
        isOver() || !this.#fitsBudget(spec) ? undefined : await this.#run(spec, upcoming);
      if (outcome === undefined) return;
      const same = showing(this.#signature, outcome);
      // A run that was cut short has not passed.
      if (same === undefined && this.#leftMs() <= 0) return this.#candidates.discard?.(outcome);
      this.#runs += 1;
      this.#limits.onRun?.(this.#runs);
      yield { ...asPlayed({ spec, outcome: same ?? outcome }), isSame: same !== undefined };
    }
  }

  async #run(spec: TestSpec, upcoming?: readonly TestSpec[]): Promise<O | undefined> {
    const { signal } = this.#limits;
    const timeout = this.#timeout;
    const interrupt = (): void => timeout.abort(new Interrupted('the time to shrink is used up'));
    using _ = this.#clock.after(this.#leftMs(), interrupt);
    const startedMs = this.#clock.nowMs();
    try {
      return await this.#candidates.run(
        spec,
        signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal,
        upcoming,
      );
    } finally {
      this.#lastMs = this.#clock.nowMs() - startedMs;
      const overheadMs = Math.max(0, this.#lastMs - spec.time * 1000);
      this.#overheadMs = Math.min(this.#overheadMs ?? overheadMs, overheadMs);
    }
  }

  /**
   * Whether a run can be expected to end within the budget. A real one takes at least the time of
   * its workload.
   */
  #fitsBudget({ time }: TestSpec): boolean {
    const isSimulated = this.#candidates.record !== undefined;
    const expectedMs = isSimulated ? 0 : time * 1000 + (this.#overheadMs ?? 0);
    return expectedMs < this.#leftMs();
  }

  #isSearchOver(): boolean {
    const { spec } = this.#smallest;
    const hasDelays = stallsItself(spec) && spec.sim?.goroutines?.stalls;
    return this.#patience <= 0 || this.#isOutOfTime(hasDelays ? runsToRemoveDelays : 0);
  }

  /**
   * Whether the search must end, to leave time for `laterRuns` and the final runs. At most half of
   * the budget is reserved. A real failure that is not known to be reliable gets that whole half,
   * for its amplification.
   */
  #isOutOfTime(laterRuns: number): boolean {
    const { record, runsPerCandidate } = this.#candidates;
    const finalRuns = (record ? runsPerRecord : runsPerCandidate) + laterRuns;
    const finalMs = this.#smallestMs * (1 + finalRuns);
    const neededMs = record || this.#isReliable === true ? finalMs : Infinity;
    return this.#leftMs() <= Math.min(neededMs, this.#limits.budgetMs / 2);
  }

  /** Makes `run` the smallest run if `isKept`, and discards whichever run is no longer needed. */
  #keepIf(isKept: boolean, run: Run<O>): void {
    this.#candidates.discard?.((isKept ? this.#smallest : run).outcome);
    if (isKept) [this.#smallest, this.#smallestMs] = [run, this.#lastMs];
  }

  /** Returns the remaining time, which is 0 after an interruption. */
  #leftMs(): number {
    const isStopped = this.#limits.signal?.aborted === true || this.#timeout.signal.aborted;
    return isStopped ? 0 : this.#deadlineMs - this.#clock.nowMs();
  }

  #origin(): Repro['origin'] {
    return { ...originOf(this.#original), tried: this.#runs };
  }
}
