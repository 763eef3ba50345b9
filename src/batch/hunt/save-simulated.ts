/** Verifies, shrinks and explains a failure of a simulated hunt, in the hunt's worker threads. */

import { join } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { Stopwatch } from '../run-batch.ts';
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
import { inconclusive } from './run-simulated.ts';
import type { Run } from './runner.ts';
import { calibrateBriefly } from './shrink/calibrate-briefly.ts';
import { pooledCandidates } from './shrink/pooled.ts';
import { shrinkFailure } from './shrink/shrink-failure.ts';
import { shownMsOf, withOrigin } from './shrink/shrink-simulated.ts';
import { shrinkStall } from './shrink/shrink-stall.ts';
import { withoutFaults } from './without-faults.ts';

type Limits = HuntLimits & { readonly knownFailures: readonly KnownFailure[] };

/** A hunt reports soon, and leaves the rest to `dissent shrink`. */
const patience = 30;

/** Of the budget. A long episode could use all of it, and leave none for its calibration. */
const episodeShrinkingShare = 2 / 3;

class SimulatedFailure implements FailureSource {
  readonly original: Repro;
  readonly #workers: Workers;
  readonly #options: Limits & SaveRequest & { readonly startsAnew: boolean };
  /** The test as it was found, if runs are costly. */
  readonly #found: Run<SimulatedOutcome> | undefined;
  #faultless: Run<SimulatedOutcome> | undefined;
  #repro: Repro;
  #isVerified = false;
  #explained: { readonly command: string; readonly page: FailurePage | undefined } | undefined;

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
    this.#found = shown && { spec: unshrunk.spec, outcome: shown };
    this.#workers = workers;
    this.#options = options;
  }

  get #budgetMs(): number {
    const { shrinkBudgetMs, leftMs } = this.#options;
    return Math.min(shrinkBudgetMs, leftMs?.() ?? Infinity);
  }

  /** Undefined unless it fails in the same way. */
  runWithoutFaults(): Promise<Run<SimulatedOutcome> | undefined> {
    const { knownFailures } = this.#options;
    return withoutFaults(
      this.original,
      this.#found ? shownMsOf(this.#found.outcome, this.original.failure.by) : Infinity,
      (spec, options) => this.#workers.call('runCandidate', spec, { ...options, knownFailures }),
    ).catch((error: unknown) =>
      error instanceof HarnessFailure ? undefined : ignoreInterruption(error),
    );
  }

  async withoutFaults() {
    const { origin } = this.original;
    // Where runs are cheap, shrinking tells as soon.
    if (!this.#found && this.#budgetMs > 0) return undefined;
    this.#faultless = await this.runWithoutFaults();
    if (this.#faultless === undefined) return undefined;
    this.#repro = this.#completed(reproOf(this.#faultless, { ...origin, tried: 1 }));
    const signatures = newSymptoms(this.#faultless.outcome.verdict).map((one) => one.signature);
    return { repro: this.#repro, signatures };
  }

  /** Without shrinking, the run for the report verifies the failure. */
  async verify(command: string): Promise<void> {
    if (this.#budgetMs > 0) return;
    this.#isVerified = true;
    const { page, traceHash } = (await this.#page(this.#repro, command)) ?? {};
    // The report of a built-in algorithm continues past the violation, and so has another hash.
    const isSame = this.#found === undefined || traceHash === this.#repro.traceHash;
    if (isSame && page?.headline !== undefined) this.#explained = { command, page };
    else this.#repro = (await this.#shrinkInWorker()) ?? this.#repro;
  }

  async shrink(onSmaller: (repro: Repro) => void): Promise<Repro | undefined> {
    if (this.#isVerified) return this.#repro;
    const { knownFailures, onRun } = this.#options;
    const [watch, budgetMs] = [new Stopwatch(), this.#budgetMs];
    const shrunk = await this.#shrunk(onSmaller);
    if (shrunk === undefined) return undefined;
    onSmaller(shrunk);
    let runs = shrunk.origin.tried;
    return calibrateBriefly(shrunk, this.#workers, {
      shrinkingMs: 1000 * watch.seconds,
      leftMs: budgetMs - 1000 * watch.seconds,
      knownFailures,
      onRun: () => onRun(++runs),
    });
  }

  /** Recording the smallest test verifies the failure. */
  async #shrunk(onSmaller: (repro: Repro) => void): Promise<Repro | undefined> {
    const { knownFailures, onRun } = this.#options;
    const { failure, origin } = this.original;
    // A run of a built-in algorithm takes hardly longer than passing it to another thread.
    if (this.#found === undefined) return this.#shrinkInWorker();
    const failed = this.#faultless ?? this.#found;
    const candidates = pooledCandidates(failed, failure.by, this.#workers, knownFailures);
    const shrink = failure.by === 'liveness' ? shrinkStall : shrinkFailure;
    return shrink(failed, candidates, {
      budgetMs: (failed.spec.episode ? episodeShrinkingShare : 1) * this.#budgetMs,
      patience,
      onRun,
      onSmaller: async ({ spec, outcome }) => {
        // A candidate that skipped its final phase has no hash, which a repro needs.
        const { traceHash } = outcome.traceHash
          ? outcome
          : await this.#workers.call('runCandidate', spec, { by: [] }).catch(inconclusive);
        if (traceHash)
          onSmaller(this.#completed(reproOf({ spec, outcome: { ...outcome, traceHash } }, origin)));
      },
    }).then((repro) => this.#completed(repro), ignoreInterruption);
  }

  async explain(repro: Repro, command: string): Promise<FailurePage | undefined> {
    return (
      command === this.#explained?.command ? this.#explained : await this.#page(repro, command)
    )?.page;
  }

  #page(repro: Repro, command: string) {
    return this.#workers
      .call('failurePage', repro, command, this.#options.startsAnew)
      .catch(ignoreInterruption);
  }

  #shrinkInWorker(): Promise<Repro | undefined> {
    const { signature, knownFailures } = this.#options;
    const { spec, origin, traceHash } = this.#repro;
    return this.#workers
      .call('shrinkTest', spec, origin.seed, this.#budgetMs, {
        signature,
        knownFailures,
        traceHash,
      })
      .then(({ repro }) => repro, ignoreInterruption);
  }

  #completed(repro: Repro): Repro {
    const origin = { ...this.original.origin, tried: repro.origin.tried };
    return this.#found ? withOrigin({ ...repro, origin }, this.#found, origin.seed) : repro;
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
 * Saves the repro of a failed simulated test in `limits.out`. The failure is verified in a fresh
 * simulation process, unless every run `startsAnew`.
 */
export function saveSimulated(
  attempt: Attempt<SimulatedOutcome>,
  request: SaveRequest,
  workers: Workers,
  limits: Limits,
  startsAnew = false,
): SavedFailure {
  const source = new SimulatedFailure(attempt, workers, { ...limits, ...request, startsAnew });
  return saveFailure(join(limits.out, `${source.original.spec.system}-${attempt.seed}`), source);
}
