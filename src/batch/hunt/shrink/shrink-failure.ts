/**
 * Turns a failed run into a small repro, in either world:
 *
 *     script the operations  ->  try the guesses  ->  shrink (shrink.ts)  ->  run the smallest test again  ->  amplify a rare failure
 *
 * A candidate fails if one of its runs shows the same signature. A deterministic world needs one
 * run for that, a real cluster several.
 */

import { Interrupted } from '#packages/core/errors';
import { symptomsIn } from '../../../run/analyze/verdict.ts';
import type { Outcome } from '../../../run/outcome.ts';
import { stallsItself } from '../../../run/spec/sim-options.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { budgetClock } from '../../budget-clock.ts';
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
import { shrinkEpisode } from './episode.ts';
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

type Pass = Pick<ShrinkOptions, 'seeds' | 'isCostly' | 'shownMs'>;

/** How one world runs the candidates of a failure. */
export interface Candidates<O extends Outcome> {
  /** As `RunTest`. `upcoming` tests follow if this one passes. */
  run(spec: TestSpec, signal?: AbortSignal, upcoming?: readonly TestSpec[]): Promise<O | undefined>;
  /** For a failing run of this test, where runs are both deterministic and costly. */
  hints?(test: ScriptedTest, outcome: O): Hints;
  /** Runs before a candidate counts as passing. At least 1. */
  readonly runsPerCandidate: number;
  /**
   * The passes of the shrinker, given the first failing run of a script. They continue until the
   * test is readable.
   */
  passes(first: O): readonly Pass[];
  isReadable?(test: TestSpec): boolean;
  /**
   * In a deterministic world: runs the final test with every check and a trace hash. Otherwise its
   * failure rate is measured.
   */
  readonly record?: (spec: TestSpec, traceHash: string | undefined) => Promise<O>;
  /** Deletes the files of a run that is no longer needed. */
  discard?(outcome: O): void;
}

export interface ShrinkLimits {
  /**
   * For all runs, including the final repetitions and amplification. A real run is interrupted when
   * it is used up.
   */
  readonly budgetMs: number;
  /**
   * With `hints`: once the test has few faults, the search ends after this many runs that remove
   * nothing. Default: no limit.
   */
  readonly patience?: number;
  /** The runs of earlier searches, whose seeds this one avoids. */
  readonly tried?: number;
  /** Aborting returns the smallest test so far. */
  readonly signal?: AbortSignal | undefined;
  /** Called after every run, with the number of runs. */
  readonly onRun?: ((runs: number) => void) | undefined;
  /** Called with each smaller test that fails. */
  readonly onSmaller?: (run: Run) => void | Promise<void>;
}

/** Recording a simulated test runs it in a new process, and its report runs it again. */
const runsPerRecord = 3;

/** Bisecting the sites of stalls takes many runs, so each uses only this much patience. */
const stalledShare = 1 / 3;

/** Enough to isolate four stalls of an async node. */
const runsToRemoveStalls = 40;

/** Of the budget for an episode: what its quick checks leave to tests. */
const confirmingShare = 1 / 3;

const isSmaller = (test: TestSpec, than: TestSpec): boolean =>
  !than.operations || sizeOf(test as ScriptedTest) < sizeOf(than as ScriptedTest);

/**
 * Runs one candidate at a time, and discards all runs but the smallest failing one. It preserves
 * the failure that the verdict names.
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
  readonly #deadlineMs: number;
  readonly #late = new AbortController();
  #smallest: Run<O>;
  /**
   * The runs of the smallest test as a candidate, which stand in if there is no time to repeat it.
   */
  #candidateRate: Rate = notRepeated;
  #runs = 0;
  #patience: number;
  /** The durations of the latest run and of the smallest failing one. */
  #lastMs = 0;
  #smallestMs = 0;
  /** The least that a run took beyond its workload. */
  #overheadMs: number | undefined;
  /**
   * Whether every candidate that failed did so in its first run. Undefined until one has failed.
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
    this.#deadlineMs = budgetClock().nowMs() + limits.budgetMs;
  }

  async repro(): Promise<Repro> {
    await (this.#original.spec.episode ? this.#shrinkEpisode() : this.#shrinkSchedule());
    if (stallsItself(this.#smallest.spec)) await this.#removeStalls();
    const { spec } = this.#smallest;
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
      isOver: () => this.#isSearchOver(),
      isQuickOver: () =>
        this.#isSearchOver() || this.#leftMs() <= confirmingShare * this.#limits.budgetMs,
    });
  }

  async #shrinkSchedule(): Promise<void> {
    const start = await this.#firstScript();
    if (start !== undefined) await this.#shrink(start);
  }

  async #firstScript(): Promise<ScriptedTest | undefined> {
    const { spec: given, outcome } = this.#original;
    const script = given.operations ? (given as ScriptedTest) : scripted(this.#original);
    const hints = this.#candidates.hints?.(script, outcome);
    const cuts =
      hints?.trimmed ?? (this.#candidates.record ? [] : guesses(script, outcome.evidence));
    for (const cut of cuts) if (await this.#fails(cut)) return cut;
    // Even if the script passes, its cuts may fail with other seeds.
    if (hints !== undefined) return script;
    return script === given || (await this.#fails(script)) ? script : undefined;
  }

  /**
   * Replaces the test by the amplification that fails most often, if any fails more often than it
   * does. Returns the final rate.
   */
  async #amplify(rate: Rate): Promise<Rate> {
    const tests = amplifications(this.#smallest).filter((test) => this.#fits(test));
    if (rate.failed === rate.runs || tests.length === 0) return rate;
    const rates = new Map<TestSpec, Rate & { readonly shown?: Run<O> }>();
    const lastRun = this.#runs + this.#candidates.runsPerCandidate * tests.length;
    const fails = async (spec: TestSpec): Promise<boolean | undefined> => {
      const { value: run } = await this.#runsOf(spec, () => this.#runs >= lastRun).next();
      if (!run) return undefined;
      const { runs = 0, failed = 0, shown = run.isSame ? run : undefined } = rates.get(spec) ?? {};
      rates.set(spec, {
        runs: runs + 1,
        failed: failed + Number(run.isSame),
        ...(shown && { shown }),
      });
      if (shown !== run) this.#candidates.discard?.(run.outcome);
      return run.isSame;
    };
    const winner = await race(
      (test) => test,
      tests,
      fails,
      () => false,
    );
    let best = rate;
    for (const [test, { shown, ...own }] of rates) {
      const isBetter = test === winner && own.failed / own.runs > rate.failed / rate.runs;
      if (isBetter) best = own;
      if (shown) this.#keepIf(isBetter, shown);
    }
    return best;
  }

  async #shrink(start: ScriptedTest): Promise<void> {
    const fails = this.#fails.bind(this);
    const nowMs = (): number => (this.#isSearchOver() ? Infinity : budgetClock().nowMs());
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

  /** Runs last, because any other change to the test would move its stalls. */
  async #removeStalls(): Promise<void> {
    const isOver = (): boolean => this.#isOutOfTime(0);
    await removeStalls(this.#smallest.spec, (test) => this.#fails(test, undefined, isOver));
  }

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
    if (schedule.length <= fewFaults) this.#patience -= sim?.goroutines?.stalls ? stalledShare : 1;
  }

  /** Keeps the failing run with the fewest operations. */
  async #failureRate(spec: TestSpec): Promise<Rate> {
    let [runs, failed] = [0, 0];
    for await (const run of this.#runsOf(spec, () => false)) {
      runs += 1;
      if (run.isSame) failed += 1;
      this.#keepIf(run.isSame && operationsIn(run) <= operationsIn(this.#smallest), run);
    }
    return runs === 0 ? this.#candidateRate : { runs, failed };
  }

  async *#runsOf(spec: TestSpec, isOver: () => boolean, upcoming?: readonly TestSpec[]) {
    for (let left = this.#candidates.runsPerCandidate; left > 0; left -= 1) {
      const outcome = isOver() || !this.#fits(spec) ? undefined : await this.#run(spec, upcoming);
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
    const late = this.#late;
    const interrupt = (): void => late.abort(new Interrupted('the time to shrink is used up'));
    using _ = budgetClock().after(this.#leftMs(), interrupt);
    const startedMs = budgetClock().nowMs();
    try {
      return await this.#candidates.run(
        spec,
        signal ? AbortSignal.any([signal, late.signal]) : late.signal,
        upcoming,
      );
    } finally {
      this.#lastMs = budgetClock().nowMs() - startedMs;
      const overheadMs = Math.max(0, this.#lastMs - spec.time * 1000);
      this.#overheadMs = Math.min(this.#overheadMs ?? overheadMs, overheadMs);
    }
  }

  /**
   * Whether a run can be expected to end within the budget. A real one takes at least the time of
   * its workload.
   */
  #fits({ time }: TestSpec): boolean {
    const isSimulated = this.#candidates.record !== undefined;
    const expectedMs = isSimulated ? 0 : time * 1000 + (this.#overheadMs ?? 0);
    return expectedMs < this.#leftMs();
  }

  #isSearchOver(): boolean {
    const { spec } = this.#smallest;
    const hasStalls = stallsItself(spec) && spec.sim?.goroutines?.stalls;
    return this.#patience <= 0 || this.#isOutOfTime(hasStalls ? runsToRemoveStalls : 0);
  }

  /**
   * Up to half of the budget is reserved for `laterRuns` and the final runs. A rare failure needs
   * all of that half, to be amplified.
   */
  #isOutOfTime(laterRuns: number): boolean {
    const { record, runsPerCandidate } = this.#candidates;
    const finalRuns = (record ? runsPerRecord : runsPerCandidate) + laterRuns;
    const finalMs = this.#smallestMs * (1 + finalRuns);
    const neededMs = record || this.#isReliable === true ? finalMs : Infinity;
    return this.#leftMs() <= Math.min(neededMs, this.#limits.budgetMs / 2);
  }

  #keepIf(isKept: boolean, run: Run<O>): void {
    this.#candidates.discard?.((isKept ? this.#smallest : run).outcome);
    if (isKept) [this.#smallest, this.#smallestMs] = [run, this.#lastMs];
  }

  /** An interruption uses up all remaining time. */
  #leftMs(): number {
    const isStopped = this.#limits.signal?.aborted === true || this.#late.signal.aborted;
    return isStopped ? 0 : this.#deadlineMs - budgetClock().nowMs();
  }

  #origin(): Repro['origin'] {
    return { ...originOf(this.#original), tried: this.#runs };
  }
}
