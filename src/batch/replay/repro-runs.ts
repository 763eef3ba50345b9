/** The runs of one repro, and what they show together: alone or in a suite, in either world. */

import { BadInput, exitCodes, messageOf, Undecided } from '#packages/core/errors';
import { exitCodeMark } from '#packages/core/log-marks';
import { plural } from '#reports/kit/text';
import type { ReplayedRepro } from '#reports/replay/types';
import { whyUnchecked } from '../../run/analyze/claims.ts';
import { overBudgetIn } from '../../run/analyze/over-budget.ts';
import {
  exitCodeOf,
  isSameFailure,
  symptomsIn,
  type Verdict,
  withoutNumbers,
} from '../../run/analyze/verdict.ts';
import type { Outcome } from '../../run/outcome.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { newSymptoms } from '../hunt/known/match.ts';
import { defaultVariations, strengthText, variationsNeeded } from '../hunt/repro/calibration.ts';
import {
  couldFail,
  evidenceOf,
  isFullPass,
  type ReplayEvidence,
  verdictFor,
} from '../hunt/repro/evidence.ts';
import { conditionalRate, unreachedText } from '../hunt/repro/preconditions.ts';
import { type Repro, realTestOf } from '../hunt/repro/repro.ts';
import {
  isProven,
  isTooRare,
  passesNeeded,
  type Rate,
  tooRareReason,
} from '../hunt/repro/reproduction-rate.ts';
import { ScenarioObserver } from '../hunt/repro/scenario-observer.ts';
import type { RealOutcome } from '../hunt/run-real.ts';
import { claimsOfTest } from '../hunt/test-claims.ts';

export interface ReplayRun extends ReplayEvidence {
  readonly verdict: Verdict;
  /** The preconditions of the failure that this variation did not reach. */
  readonly missing?: readonly string[];
  /** If another failure has ended this variation: the run whose search ignored that failure. */
  readonly narrowed?: ReplayRun;
  /** Further runs would add nothing. */
  readonly isLast?: boolean;
  readonly warning?: string | undefined;
  /** A run folder that is not analyzed yet. */
  readonly recording?: string | undefined;
  readonly folder?: string;
}

/** Whether the invariant or checker of a failure has no claim at all, not even a missed one. */
function isUndeclared(failure: Repro['failure'], claims: Outcome['claims']): boolean {
  const gap = whyUnchecked(failure, claims);
  return gap !== undefined && gap === whyUnchecked(failure, []);
}

/** Whether the stored test may have missed its bug because its execution has changed. */
const needsVariations = (repro: Repro, { verdict, history, traceHash, claims }: Outcome): boolean =>
  traceHash !== repro.traceHash &&
  // No variation would check for the failure either.
  !(['passed', 'idle'].includes(verdict.kind) && isUndeclared(repro.failure, claims)) &&
  // Only a calibration can tell that the recorded failure is gone while others remain.
  (newSymptoms(verdict).length === 0 || repro.calibration !== undefined) &&
  // Each variation of a test that exceeds its work budget would cost as much.
  !overBudgetIn(history);

export const storedRun = (repro: Repro, outcome: Outcome): ReplayRun => ({
  verdict: verdictFor(repro, outcome),
  ...evidenceOf(repro, outcome),
  isLast: !needsVariations(repro, outcome),
});

export function realRun({ spec, failure }: Repro, outcome: RealOutcome): ReplayRun {
  const { verdict, results, claims, folder } = outcome;
  if (newSymptoms(verdict).length > 0) return { verdict, isEvidence: true, folder };
  const isOpen = results.valid === 'unknown';
  return {
    verdict,
    isEvidence: !isOpen && !claimsOfTest({ spec, outcome }).isCutShort,
    gap: whyUnchecked(failure, claims) ?? (isOpen ? results.reasons[0] : undefined),
  };
}

const stackFrame = / at \S+ \(/;

/**
 * Whether a real run shows the crash of a simulated repro. A simulation names a crash by its
 * message and place. A real run quotes the node's log, which contains the message.
 */
function quotesCrash(verdict: Verdict, simulated: Repro['failure']): boolean {
  const [withoutPlace = ''] = simulated.name.split(stackFrame);
  const [message = ''] = withoutPlace.split(exitCodeMark);
  if (simulated.by !== 'crash' || message === '') return false;
  return symptomsIn(verdict).some(
    ({ by, explanation }) => by === 'crash' && withoutNumbers(explanation).includes(message),
  );
}

export type Conclusion = Pick<ReplayedRepro, 'status' | 'exitCode' | 'detail' | 'explanation'>;

export const inconclusive = (detail: string): Conclusion => ({
  status: 'inconclusive',
  exitCode: exitCodes.unknown,
  detail,
});

export function concludeFromError(error: unknown): Conclusion {
  const detail = messageOf(error).replace(/\.?\n\s*/g, '; ');
  if (error instanceof Undecided) return inconclusive(detail);
  const exitCode = error instanceof BadInput ? exitCodes.badInput : exitCodes.harnessFailure;
  return { status: 'error', exitCode, detail };
}

const doubtIn = (verdict: Verdict): string | undefined =>
  verdict.kind === 'undecided'
    ? verdict.reason
    : verdict.kind === 'failed'
      ? verdict.doubt
      : undefined;

/**
 * If its preconditions have become this much rarer, the few variations that still reach them are
 * unlike those of the calibration.
 */
const reachedShareMin = 0.25;

/** Of this many expected variations, chance hardly ever leaves less than that share. */
const givingUpAfter = 16;

/** Without a calibration, every failure rate is equally likely. */
const unknownRate = { runs: 0, failed: 0 };

export class ReproRuns {
  readonly file: string;
  readonly repro: Repro;
  /** By number: 0 is the stored test, and the others are variations or further attempts. */
  readonly runs = new Map<number, ReplayRun>();
  readonly observer: ScenarioObserver;
  readonly #runsMax: number;
  readonly #passesToEnd: number;
  /** The variations that passed with evidence. */
  #passes = 0;
  /** Those, and the ones that reached the preconditions before another failure ended them. */
  #cleared = 0;
  started = 0;
  spentMs = 0;
  /** The lowest number of a run with a failure that is not known. */
  failed: number | undefined;
  /** The lowest number of a run with the recorded failure. */
  recurred: number | undefined;
  error: unknown;
  #seeksRecorded: boolean;
  #isOver = false;
  /** It runs on real clusters, but was found in simulation. */
  #wasSimulated = false;

  constructor(file: string, repro: Repro, runsMax: number, passesMax = Infinity) {
    this.file = file;
    this.repro = repro;
    this.observer = new ScenarioObserver(repro.spec);
    this.#runsMax = runsMax;
    this.#passesToEnd = passesMax;
    this.#seeksRecorded = repro.calibration !== undefined && !this.isReal;
  }

  /** `variations`: as the user requested, and then run in full. */
  static simulated(file: string, repro: Repro, variations: number | undefined): ReproRuns {
    return new ReproRuns(
      file,
      repro,
      1 + (variations ?? defaultVariations),
      variations === undefined ? variationsNeeded(repro.calibration) : Infinity,
    );
  }

  /** The same bug may show under another name, but the recorded failure makes the better report. */
  static single(file: string, repro: Repro, variations: number | undefined): ReproRuns {
    const runs = ReproRuns.simulated(file, repro, variations);
    runs.#seeksRecorded = true;
    return runs;
  }

  /** `repro` may be of either world. */
  static real(file: string, repro: Repro, attempts: number): ReproRuns {
    const runs = new ReproRuns(file, { ...repro, spec: realTestOf(repro) }, attempts);
    runs.#wasSimulated = !worldKindOf(repro.spec).hasHosts;
    return runs;
  }

  /** The number of variations, if all further ones pass. */
  get expected(): number {
    return Math.min(this.#runsMax, this.runs.size + this.#passesToEnd - this.#passes) - 1;
  }

  get isReal(): boolean {
    return worldKindOf(this.repro.spec).hasHosts;
  }

  /**
   * Whether a simulated repro has another execution than the recorded one, and no verdict by it.
   */
  get hasChanged(): boolean {
    return !this.isReal && !this.#isOver;
  }

  /** The first run decides whether there are others. */
  get canStart(): boolean {
    if (this.#isOver || this.error !== undefined || this.started >= this.#runsMax) return false;
    if (this.#passesToEnd < Infinity && this.#isOutOfReach(givingUpAfter)) return false;
    const counted = this.failed === undefined ? this.#passes : this.#cleared;
    const isHidden = this.failed !== undefined && counted === 0;
    if (this.#passesToEnd < Infinity && isHidden && this.started > givingUpAfter) return false;
    const running = this.started - this.runs.size;
    if (counted + running >= this.#passesToEnd) return false;
    return this.started === 0 || this.runs.has(0);
  }

  /** Why the variations say too little about the bug, although none failed. */
  get doubt(): string | undefined {
    if (this.isReal || this.#isOver) return undefined;
    const { calibration } = this.repro;
    const rate = calibration ? conditionalRate(calibration) : unknownRate;
    const isTooFew = !isProven(rate, this.#passes);
    if (this.#isOutOfReach(isTooFew ? 0 : givingUpAfter)) return unreachedText(this.#missing());
    return isTooFew && this.runs.size < this.#runsMax ? this.#tooFewText(rate) : undefined;
  }

  /** The new failures other than the recorded one, by the first signature of each run. */
  get otherFailures(): string[] {
    const firsts = [...this.runs]
      .sort(([a], [b]) => a - b)
      .filter(([, { verdict }]) => !this.showsRecorded(verdict))
      .flatMap(([, { verdict }]) => newSymptoms(verdict)[0]?.signature ?? []);
    return [...new Set(firsts)];
  }

  /**
   * What the variations of a calibrated repro show about its own failure, if another came first.
   */
  get recordedFate(): string | undefined {
    const { calibration } = this.repro;
    const { failed, recurred } = this;
    if (!calibration || this.isReal || failed === undefined || failed === recurred)
      return undefined;
    if (recurred !== undefined) return `the recorded failure remains, in variation ${recurred}`;
    if (this.runs.size === 1) return undefined;
    if (isProven(conditionalRate(calibration), this.#cleared))
      return `the recorded failure is gone, in ${plural(this.#cleared, 'variation')}; ${strengthText(calibration, this.#cleared)}`;
    return `it is unknown whether the recorded failure is gone: only ${this.#cleared} of ${plural(this.runs.size - 1, 'variation')} could have shown it`;
  }

  /** The time that it has been given, with an estimate for the runs in progress. */
  get shareMs(): number {
    return (this.spentMs * this.started) / Math.max(1, this.runs.size);
  }

  showsRecorded(verdict: Verdict): boolean {
    const { failure } = this.repro;
    return isSameFailure(verdict, failure) || (this.#wasSimulated && quotesCrash(verdict, failure));
  }

  /** For a stored test that has run elsewhere. */
  addStored(outcome: Outcome): void {
    this.started = 1;
    this.add(0, storedRun(this.repro, outcome));
  }

  add(number: number, run: ReplayRun): void {
    this.runs.set(number, run);
    const decisive = run.narrowed ?? run;
    const isPass = isFullPass(decisive) && !decisive.missing?.length;
    const wentFar = decisive.missing?.length === 0 && !this.showsRecorded(decisive.verdict);
    if (number > 0 && isPass) this.#passes += 1;
    if (number > 0 && (isPass || (wentFar && couldFail(decisive)))) this.#cleared += 1;
    if (newSymptoms(run.verdict).length > 0) this.failed = Math.min(number, this.failed ?? number);
    if (this.showsRecorded(run.verdict)) this.recurred = Math.min(number, this.recurred ?? number);
    this.#isOver ||=
      run.isLast === true ||
      this.recurred !== undefined ||
      (this.failed !== undefined && !this.#seeksRecorded);
  }

  conclude(): Conclusion {
    if (this.failed !== undefined) return this.#failure(this.failed);
    if (this.error !== undefined) return concludeFromError(this.error);
    const first = this.runs.get(0);
    if (first === undefined) {
      const detail = `the replay ended before it ${this.started === 0 ? 'started' : 'finished'}`;
      return { ...inconclusive(detail), status: 'not-run' };
    }
    const doubt = this.isReal ? undefined : doubtIn(first.verdict);
    return doubt === undefined ? this.#withoutFailure(first) : inconclusive(doubt);
  }

  #tooFewText(rate: Rate): string {
    const strength = strengthText(this.repro.calibration, this.#passes);
    return `a pass needs ${plural(passesNeeded(rate), 'passing variation')}, and there were ${this.#passes}; ${strength}; raise --variations or --time-budget`;
  }

  #missing(): (readonly string[])[] {
    return [...this.runs.values()]
      .map((run) => run.narrowed ?? run)
      .flatMap(({ missing, verdict }) => (missing && verdict.kind !== 'failed' ? [missing] : []));
  }

  /**
   * `expectedMin`: how many variations should have reached the preconditions before this can tell.
   */
  #isOutOfReach(expectedMin: number): boolean {
    const { calibration } = this.repro;
    if (calibration === undefined) return false;
    const all = this.#missing();
    const expected = (all.length * conditionalRate(calibration).runs) / calibration.runs;
    const reached = all.filter(({ length }) => length === 0).length;
    return expected >= expectedMin && reached < reachedShareMin * expected;
  }

  #failure(number: number): Conclusion {
    const { verdict } = this.runs.get(number) as ReplayRun;
    const symptoms = newSymptoms(verdict);
    const recorded = symptoms.find((one) => this.showsRecorded({ kind: 'failed', ...one }));
    const variation = number === 0 ? '' : ` in variation ${number}`;
    const where = this.isReal ? ` in attempt ${number + 1}` : variation;
    const what = recorded ? 'the recorded failure' : 'another failure';
    return {
      status: 'failed',
      exitCode: exitCodeOf(verdict),
      detail: [`${what}${where}: ${(recorded ?? symptoms[0])?.signature}`, this.recordedFate]
        .filter(Boolean)
        .join('; '),
      explanation: symptoms.map((one) => `${one.signature}\n${one.explanation}`).join('\n\n'),
    };
  }

  #withoutFailure(first: ReplayRun): Conclusion {
    const decided = [...this.runs.values()].filter(({ verdict }) => doubtIn(verdict) === undefined);
    const muted = decided.filter(({ verdict }) => verdict.kind === 'failed');
    const sources = muted.flatMap(({ verdict }) => symptomsIn(verdict).map(({ known }) => known));
    const where = [...new Set(sources)].sort().join(', ');
    const exitCode = exitCodes.valid;
    if (muted.some(({ verdict }) => this.showsRecorded(verdict))) {
      return { status: 'known', exitCode, detail: `the recorded failure (${where})` };
    }
    const shown = decided.filter((run) => couldFail(run) && run.verdict.kind !== 'idle');
    if (shown.length === 0) {
      const reason = 'no run had both effective faults and enough responses to check';
      return inconclusive(doubtIn(first.verdict) ?? decided.find(({ gap }) => gap)?.gap ?? reason);
    }
    if (this.isReal && isTooRare(this.repro.again, shown.length))
      return inconclusive(`${tooRareReason}; raise --attempts`);
    const { hasChanged } = this;
    if (hasChanged && this.#runsMax > 1 && decided.length === 1) {
      return inconclusive('the execution has changed, and no variation reached a verdict');
    }
    const { calibration } = this.repro;
    if (this.doubt !== undefined) return inconclusive(this.doubt);
    const rate = calibration && conditionalRate(calibration);
    const strength = strengthText(calibration, this.#passes);
    if (hasChanged && rate && !isProven(rate, this.#passes))
      return inconclusive(this.#tooFewText(rate));
    const undecided = this.runs.size - decided.length;
    const detail = [
      this.#extent(),
      ...(muted.length > 0 ? [`${muted.length} with known failures (${where})`] : []),
      ...(undecided > 0 ? [`${undecided} inconclusive`] : []),
      ...(hasChanged ? [strength] : []),
    ].join('; ');
    const hasPassed = shown.some(({ verdict }) => verdict.kind === 'passed');
    return { status: hasPassed ? 'passed' : 'known', exitCode, detail };
  }

  #extent(): string {
    const [{ size }, most] = [this.runs, this.#runsMax];
    if (this.isReal) return `${size} of ${plural(most, 'attempt')}`;
    if (this.#passes >= this.#passesToEnd)
      return `the stored test and ${plural(size - 1, 'variation')}`;
    return `the stored test${size === 1 ? '' : ` and ${size - 1} of ${plural(most - 1, 'variation')}`}`;
  }
}
