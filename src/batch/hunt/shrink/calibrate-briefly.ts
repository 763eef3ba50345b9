/** The calibration of a hunt's repro, at a fraction of the cost of `dissent shrink`. */

import { algorithmOf } from '../../../systems/index.ts';
import { Stopwatch } from '../../run-batch.ts';
import { ignoreInterruption, type Workers } from '../../worker/workers.ts';
import type { KnownFailure } from '../known/match.ts';
import { type Calibration, defaultVariations, variationsNeeded } from '../repro/calibration.ts';
import { failuresMin } from '../repro/preconditions.ts';
import type { Repro } from '../repro/repro.ts';
import { inconclusive } from '../run-simulated.ts';
import { calibrations, type RunAhead } from './calibrate.ts';
import { pooledRunner } from './pooled.ts';

/** The most variations in all, and without any failure. */
const runsMax = { all: 32, fruitless: 12 };

/** Of the time that shrinking took. */
const shareOfShrinking = 0.5;

/**
 * An episode shrinks without tests, so that time says nothing about its variations. A rare failure
 * gets longer, until it has preconditions.
 */
const episodeMs = 10_000;

export interface BriefLimits {
  readonly shrinkingMs: number;
  /** What is left of the hunt's budgets. */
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
  { shrinkingMs, leftMs, knownFailures, onRun }: BriefLimits,
): Promise<Repro> {
  if (algorithmOf(repro.spec.system) !== undefined) return repro;
  const ownMs = Math.max(shareOfShrinking * shrinkingMs, repro.spec.episode ? episodeMs : 0);
  const [watch, options] = [new Stopwatch(), { knownFailures, findsPoints: true }];
  const ahead = pooledRunner(workers, options);
  let measured: Calibration = { runs: 0, failed: 0 };
  const run: RunAhead = async (spec, upcoming) => {
    const isRare = repro.spec.episode !== undefined && measured.failed < failuresMin;
    const isOver =
      measured.runs >= (measured.failed > 0 ? runsMax.all : runsMax.fruitless) ||
      1000 * watch.seconds >= (isRare ? leftMs : Math.min(ownMs, leftMs));
    if (isOver) return undefined;
    onRun();
    return ahead.run(spec, upcoming);
  };
  try {
    for await (const one of calibrations(repro, measured, run, (spec) =>
      workers.call('runCandidate', spec, options).catch(inconclusive),
    ))
      measured = one;
  } catch (error) {
    ignoreInterruption(error);
  }
  const isUseful = measured.failed > 1 && variationsNeeded(measured) <= defaultVariations;
  return isUseful ? { ...repro, calibration: measured } : repro;
}
