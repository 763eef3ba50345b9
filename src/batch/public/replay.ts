/** Replays as users get them: their runs have only the fields of `CheckedRun`. */

import type { Results } from '#reports/run/results';
import { type OptionNames, warnOfUnknownOptions } from '../../run/public/ignored-options.ts';
import * as internal from '../hunt/repro/replay.ts';
import type { Repro } from '../hunt/repro/repro.ts';
import { type FreshSearch, searchAfter, verdictOfFound } from '../replay/fresh-search.ts';
import { ReproRuns } from '../replay/repro-runs.ts';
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

/** The folder for the repro of a failure that the fresh search finds. */
const foundFolder = 'store/hunt';

/** Returns the outcome of a replay whose variations have passed, given the search after them. */
function withSearch(
  passed: internal.Replayed,
  runs: ReproRuns,
  found: FreshSearch,
): internal.Replayed {
  const { seed, failure, trouble } = found;
  const search = { seed, runs: found.runs, ...(failure && { repro: failure.repro }) };
  const { verdict: _, ...common } = { verdict: undefined, ...passed, search };
  if (trouble)
    return { ...common, kind: 'other', verdict: { kind: 'undecided', reason: trouble.detail } };
  if (failure === undefined) return { ...passed, search };
  const verdict = verdictOfFound(failure);
  return runs.showsRecorded(verdict)
    ? { ...common, kind: 'same-failure' }
    : { ...common, kind: 'other', verdict };
}

/**
 * Replays a simulated repro, and compares the outcome with the recorded one. If it passes only in a
 * changed execution, a short hunt follows.
 *
 * Rejects with HarnessFailure when the simulation itself fails.
 */
export async function replayRepro(
  repro: Repro,
  options: ReplayOptions = {},
): Promise<internal.Replayed> {
  warnOfUnknownOptions('replayRepro', options, optionNames);
  const runs = ReproRuns.single('', repro, options.variations);
  const replayed = await internal.replayAfter(
    await internal.runStored(repro, options),
    runs,
    options,
  );
  const searches = await searchAfter([runs], { workers: 1, ...options, out: foundFolder });
  const found = searches.get(runs);
  return found === undefined ? replayed : withSearch(replayed, runs, found);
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
