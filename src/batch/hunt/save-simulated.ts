/**
 * Verifies, shrinks and explains a failure of a simulated hunt, in the hunt's worker threads.
 *
 * Shrinking tries smaller tests (candidates) until the smallest that still fails is left.
 * Calibration then measures how often similar tests fail, so that a replay knows how many must pass
 * after a fix.
 */

import { join } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { ignoreInterruption, type Workers } from '../worker/workers.ts';
import type { Attempt } from './attempt.ts';
import { type KnownFailure, newSymptoms, showing } from './known/match.ts';
import type { FailurePage } from './repro/explain.ts';
import { type Repro, reproOf } from './repro/repro.ts';
import {
  type FailureSource,
  type SavedFailure,
  type SaveRequest,
  saveFailure,
} from './repro/save-failure.ts';
import type { HuntLimits } from './run-hunt.ts';
import { inconclusive, type SimulatedOptions } from './run-simulated.ts';
import type { Run } from './runner.ts';
import { calibrateBriefly } from './shrink/calibrate-briefly.ts';
import { pooledCandidates } from './shrink/pooled.ts';
import { type ShrinkLimits, shrinkFailure } from './shrink/shrink-failure.ts';
import { shownMsOf, withOrigin } from './shrink/shrink-simulated.ts';
import { type StallRuns, shrinkStall } from './shrink/shrink-stall.ts';
import { withoutFaults } from './without-faults.ts';
import { type Budget, budgetOf, charged, workMsOf } from './work.ts';

type Limits = HuntLimits & { readonly knownFailures: readonly KnownFailure[] };

/**
 * Shrinking stops after this many runs that find no smaller test, once few faults remain. A hunt
 * should report soon, and leaves the rest to `dissent shrink`.
 */
const patience = 30;

/**
 * The fraction of the time budget that shrinking an episode may use. A long episode could use all
 * of it, and leave none for calibration.
 */
const episodeShrinkingShare = 2 / 3;

/** A useful calibration has two failing variations, and a control without faults. */
const calibrationRunsMin = 3;

class SimulatedFailure implements FailureSource {
  readonly original: Repro;
  readonly #workers: Workers;
  readonly #options: Limits & SaveRequest & { readonly startsAnew: boolean };
  /** The run in which the failure was found. It is kept only if runs are costly. */
  readonly #failedRun: Run<SimulatedOutcome> | undefined;
  #faultlessRun: Run<SimulatedOutcome> | undefined;
  #repro: Repro;
  #isVerified = false;
  #cachedPage: { readonly command: string; readonly page: FailurePage | undefined } | undefined;

  constructor(
    { verdict, unshrunk, outcome }: Attempt<SimulatedOutcome>,
    workers: Workers,
    options: Limits & SaveRequest & { readonly startsAnew: boolean },
  ) {
    const { signature } = options;
    const failure = newSymptoms(verdict).find((one) => one.signature === signature);
    if (!unshrunk || !failure) throw new TypeError('only a new failure can be saved');
    const { by, name, explanation, brief } = failure;
    const shown = outcome && showing(signature, outcome);
    this.original = {
      ...unshrunk,
      failure: { by, name, explanation, ...(brief && { brief }), signature },
    };
    this.#repro = this.original;
    this.#failedRun = shown && { spec: unshrunk.spec, outcome: shown };
    this.#workers = workers;
    this.#options = options;
  }

  get #budgetMs(): number {
    const { shrinkBudgetMs, leftMs } = this.#options;
    return Math.min(shrinkBudgetMs, leftMs?.() ?? Infinity);
  }

  /** Whether the system is a built-in algorithm, whose runs are so cheap that none is kept. */
  get #isBuiltIn(): boolean {
    return this.#failedRun === undefined;
  }

  /** Reruns the test without faults. Resolves with undefined unless it fails in the same way. */
  runWithoutFaults(): Promise<Run<SimulatedOutcome> | undefined> {
    const { knownFailures } = this.#options;
    return withoutFaults(
      this.original,
      this.#failedRun ? shownMsOf(this.#failedRun.outcome, this.original.failure.by) : Infinity,
      (spec, options) => this.#workers.call('runCandidate', spec, { ...options, knownFailures }),
    ).catch((error: unknown) =>
      error instanceof HarnessFailure ? undefined : ignoreInterruption(error),
    );
  }

  /** Replaces the repro by its test without faults, if that fails in the same way. */
  async withoutFaults() {
    const { origin } = this.original;
    // Where runs are cheap, shrinking finds out just as quickly whether the faults are needed.
    if (this.#isBuiltIn && this.#budgetMs > 0) return undefined;
    this.#faultlessRun = await this.runWithoutFaults();
    if (this.#faultlessRun === undefined) return undefined;
    this.#repro = this.#withOriginalOrigin(reproOf(this.#faultlessRun, { ...origin, tried: 1 }));
    const signatures = newSymptoms(this.#faultlessRun.outcome.verdict).map((one) => one.signature);
    return { repro: this.#repro, signatures };
  }

  /**
   * Verifies the failure if there is no time to shrink it, using the run that makes its report.
   * Otherwise shrinking verifies it.
   */
  async verify(command: string): Promise<void> {
    if (this.#budgetMs > 0) return;
    this.#isVerified = true;
    const { page, traceHash } = (await this.#page(this.#repro, command)) ?? {};
    // The report of a built-in algorithm continues past the violation, and so has another hash.
    const isSame = this.#isBuiltIn || traceHash === this.#repro.traceHash;
    if (isSame && page?.headline !== undefined) this.#cachedPage = { command, page };
    else this.#repro = (await this.#shrinkInWorker()) ?? this.#repro;
  }

  async shrink(onSmaller: (repro: Repro) => void): Promise<Repro | undefined> {
    if (this.#isVerified) return this.#repro;
    const { knownFailures, onRun, workMs } = this.#options;
    const { budgetMs, clock } = budgetOf(this.#budgetMs, workMs);
    const startedMs = clock.nowMs();
    const shrunk = await this.#shrinkAndVerify({ budgetMs, clock }, onSmaller);
    if (shrunk === undefined) return undefined;
    onSmaller(shrunk);
    let runs = shrunk.origin.tried;
    const shrinkingMs = clock.nowMs() - startedMs;
    // Only a budget of work can be compared with the work of a run.
    if (workMs !== undefined && this.#isCostlyStall(budgetMs - shrinkingMs)) return shrunk;
    return calibrateBriefly(shrunk, this.#workers, {
      clock,
      shrinkingMs,
      leftMs: budgetMs - shrinkingMs,
      knownFailures,
      onRun: () => onRun(++runs),
    });
  }

  /**
   * Whether the failure is a stall that this much work cannot calibrate, because each failing
   * variation waits out its limit.
   */
  #isCostlyStall(leftMs: number): boolean {
    const failed = this.#failedRun;
    if (failed === undefined || this.original.failure.by !== 'liveness') return false;
    return calibrationRunsMin * workMsOf(failed.spec, failed.outcome) > leftMs;
  }

  /** Shrinks the failure. Recording the smallest test as a repro also verifies it. */
  async #shrinkAndVerify(
    { budgetMs, clock }: Budget,
    onSmaller: (repro: Repro) => void,
  ): Promise<Repro | undefined> {
    const { knownFailures, onRun } = this.#options;
    const { failure, origin } = this.original;
    // A built-in algorithm is shrunk in one worker, because a run takes hardly longer than passing
    // it to another thread.
    if (this.#failedRun === undefined) return this.#shrinkInWorker();
    const failed = this.#faultlessRun ?? this.#failedRun;
    const candidatesWith = (options: SimulatedOptions) =>
      pooledCandidates(failed, failure.by, this.#workers, { knownFailures, ...options }, clock);
    const trusting = candidatesWith({ trustsStall: true });
    // The result of shrinking a stall waits out its limit once. The run for its report verifies it.
    const stallRuns: StallRuns = {
      run: (...args) => trusting.run(...args),
      confirm: async (spec) =>
        charged(clock, spec, await this.#workers.call('runSimulated', spec, { hash: true })),
    };
    const limits: ShrinkLimits = {
      budgetMs: (failed.spec.episode ? episodeShrinkingShare : 1) * budgetMs,
      clock,
      patience,
      onRun,
      onSmaller: async ({ spec, outcome }) => {
        // A candidate that skipped its final phase has no hash, which a repro needs.
        const { traceHash } = outcome.traceHash
          ? outcome
          : await this.#workers.call('runCandidate', spec, { by: [] }).catch(inconclusive);
        if (traceHash)
          onSmaller(
            this.#withOriginalOrigin(reproOf({ spec, outcome: { ...outcome, traceHash } }, origin)),
          );
      },
    };
    const shrinking =
      failure.by === 'liveness'
        ? shrinkStall(failed, candidatesWith({}), stallRuns, limits)
        : shrinkFailure(failed, candidatesWith({}), limits);
    return shrinking.then((repro) => this.#withOriginalOrigin(repro), ignoreInterruption);
  }

  async explain(repro: Repro, command: string): Promise<FailurePage | undefined> {
    return (
      command === this.#cachedPage?.command ? this.#cachedPage : await this.#page(repro, command)
    )?.page;
  }

  #page(repro: Repro, command: string) {
    return this.#workers
      .call('failurePage', repro, command, this.#options.startsAnew)
      .catch(ignoreInterruption);
  }

  #shrinkInWorker(): Promise<Repro | undefined> {
    const { signature, knownFailures, workMs } = this.#options;
    const { spec, origin, traceHash } = this.#repro;
    return this.#workers
      .call('shrinkTest', spec, origin.seed, this.#budgetMs, {
        signature,
        knownFailures,
        traceHash,
        workMs,
      })
      .then(({ repro }) => repro, ignoreInterruption);
  }

  #withOriginalOrigin(repro: Repro): Repro {
    const origin = { ...this.original.origin, tried: repro.origin.tried };
    return this.#failedRun ? withOrigin({ ...repro, origin }, this.#failedRun, origin.seed) : repro;
  }
}

/** Reruns a failed test without its faults, and resolves with whether it has the same failure. */
export async function failsWithoutFaults(
  attempt: Attempt<SimulatedOutcome>,
  signature: string,
  workers: Workers,
  limits: Limits,
): Promise<boolean> {
  const options = { ...limits, signature, onRun: () => undefined, startsAnew: false };
  return (await new SimulatedFailure(attempt, workers, options).runWithoutFaults()) !== undefined;
}

/**
 * Saves the repro of a failed simulated test in `limits.out`, by default under the name of its
 * system and seed. The failure is verified in a fresh simulation process, unless `startsAnew` says
 * that runs in one process are independent anyway.
 */
export function saveSimulated(
  attempt: Attempt<SimulatedOutcome>,
  request: SaveRequest,
  workers: Workers,
  limits: Limits & { readonly stem?: string },
  startsAnew = false,
): SavedFailure {
  const source = new SimulatedFailure(attempt, workers, { ...limits, ...request, startsAnew });
  const { stem = `${source.original.spec.system}-${attempt.seed}` } = limits;
  return saveFailure(join(limits.out, stem), source);
}
