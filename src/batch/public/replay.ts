/** Replays as users get them: their runs have only the fields of `CheckedRun`. */

import type { Results } from '#reports/run/results';
import { type OptionNames, warnOfUnknownOptions } from '../../run/public/ignored-options.ts';
import * as internal from '../hunt/repro/replay.ts';
import type { Repro } from '../hunt/repro/repro.ts';
import type { CheckedRun } from './check-simulated.ts';

interface ReplayOptions
  extends Pick<
    internal.ReplayOptions,
    'variations' | 'knownFailures' | 'signal' | 'onDifferences' | 'onVariation'
  > {
  /** Called after the stored test, whose number is 0, and after each variation. */
  readonly onRun?: (number: number, outcome: CheckedRun) => void;
}

const optionNames: OptionNames<internal.ReplayOptions> = {
  variations: true,
  workers: true,
  knownFailures: true,
  signal: true,
  onDifferences: true,
  onVariation: true,
  onRun: true,
};

/**
 * Replays a simulated repro, and compares the outcome with the recorded one.
 *
 * Rejects with HarnessFailure when the simulation itself fails.
 */
export function replayRepro(repro: Repro, options: ReplayOptions = {}): Promise<internal.Replayed> {
  warnOfUnknownOptions('replayRepro', options, optionNames);
  return internal.replayRepro(repro, options);
}

interface RealRun extends CheckedRun {
  readonly results: Results;
  /** The run folder. */
  readonly folder: string;
}

export interface RealReplayed
  extends Pick<internal.RealReplayed, 'attempts' | 'failed' | 'passed'> {
  /**
   * The first run that failed in the same way, else the first that failed, else the last. Undefined
   * if none finished before an interruption.
   */
  readonly shown: RealRun | undefined;
}

export interface RealReplayOptions
  extends Pick<
    internal.RealReplayOptions,
    | 'attempts'
    | 'findsPoints'
    | 'knownFailures'
    | 'network'
    | 'ports'
    | 'signal'
    | 'store'
    | 'toxiproxy'
    | 'untilFailure'
    | 'words'
  > {
  /** Called after each run. */
  readonly onAttempt?: (outcome: RealRun, isSame: boolean) => void;
}

/**
 * Runs a repro on real clusters, one run at a time, and keeps every run folder.
 *
 * Rejects with BadInput for a test that cannot be run, and with HarnessFailure if the harness
 * fails.
 */
export const replayReal: (
  repro: Pick<Repro, 'spec' | 'failure' | 'build'>,
  options: RealReplayOptions,
) => Promise<RealReplayed> = internal.replayReal;
