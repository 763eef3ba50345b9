/**
 * Calibrates the repro that a hunt has just shrunk, at a fraction of the cost of `dissent shrink`.
 *
 * Calibration measures how often variations of the repro, which are tests with other seeds and
 * timing, fail while the bug exists. A replay then knows how many must pass. An episode is a test
 * of stepped nodes that is a list of actions.
 */

import { algorithmOf } from '../../../systems/index.ts';
import type { BudgetClock } from '../../budget-clock.ts';
import { ignoreInterruption, type Workers } from '../../worker/workers.ts';
import type { KnownFailure } from '../known/match.ts';
import { type Calibration, defaultVariations, variationsNeeded } from '../repro/calibration.ts';
import { failuresMin } from '../repro/preconditions.ts';
import type { Repro } from '../repro/repro.ts';
import type { Simulate } from '../repro/scenario-observer.ts';
import { inconclusive } from '../run-simulated.ts';
import { charged } from '../work.ts';
import { calibrations, type RunAhead } from './calibrate.ts';
import { pooledRunner } from './pooled.ts';

/** The most variations to run, once one has failed and while none has. */
const runsMax = { afterFailure: 32, withoutFailure: 12 };

/** Calibration may take this fraction of the time that shrinking took. */
const shareOfShrinking = 0.5;

/**
 * The least time allowed for calibrating an episode. An episode is shrunk mostly by quick checks,
 * so its shrinking time says nothing about the cost of its variations. Until enough variations have
 * failed to derive preconditions (`failuresMin`), it may use all of `leftMs`.
 */
const episodeMinMs = 10_000;

export interface CalibrationLimits {
  /** The clock of the next two fields. */
  readonly clock: BudgetClock;
  readonly shrinkingMs: number;
  /** The time that is left of the hunt's budgets. */
  readonly leftMs: number;
  readonly knownFailures: readonly KnownFailure[];
  readonly onRun: () => void;
}

/**
 * Returns the repro with its calibration, unless too few variations fail to shorten a replay.
 * Built-in algorithms get none, because users do not fix them.
 */
export async function calibrateBriefly(
  repro: Repro,
  workers: Workers,
  { clock, shrinkingMs, leftMs, knownFailures, onRun }: CalibrationLimits,
): Promise<Repro> {
  if (algorithmOf(repro.spec.system) !== undefined) return repro;
  const allowedMs = Math.max(shareOfShrinking * shrinkingMs, repro.spec.episode ? episodeMinMs : 0);
  const [startedMs, options] = [clock.nowMs(), { knownFailures, findsPoints: true }];
  const ahead = pooledRunner(workers, options);
  let measured: Calibration = { runs: 0, failed: 0 };
  const run: RunAhead = async (spec, upcoming) => {
    const isRare = repro.spec.episode !== undefined && measured.failed < failuresMin;
    // Each failing variation of a stall waits out its limit. If the first few all fail, more would
    // not shorten a replay.
    const isSettled =
      repro.failure.by === 'liveness' &&
      measured.runs === failuresMin &&
      measured.failed === failuresMin;
    const isOver =
      isSettled ||
      measured.runs >= (measured.failed > 0 ? runsMax.afterFailure : runsMax.withoutFailure) ||
      clock.nowMs() - startedMs >= (isRare ? leftMs : Math.min(allowedMs, leftMs));
    if (isOver) return undefined;
    onRun();
    return charged(clock, spec, await ahead.run(spec, upcoming));
  };
  // A control only shows which events are routine, so its stall needs no confirmation.
  const control = { ...options, trustsStall: true };
  const simulate: Simulate = async (spec) =>
    charged(clock, spec, await workers.call('runCandidate', spec, control).catch(inconclusive));
  try {
    for await (const one of calibrations(repro, measured, run, simulate)) measured = one;
  } catch (error) {
    ignoreInterruption(error);
  }
  const isUseful = measured.failed > 1 && variationsNeeded(measured) <= defaultVariations;
  return isUseful ? { ...repro, calibration: measured } : repro;
}
