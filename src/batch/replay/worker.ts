/** A worker thread that replays simulated repros. */

import { rmSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { finishTest, simulateIntoFolder } from '../../run/run-test.ts';
import { loadParts } from '../../run/spec/parts.ts';
import { type KnownFailure, newSymptoms } from '../hunt/known/match.ts';
import { otherCloneWarning } from '../hunt/repro/load-repro.ts';
import { runStored } from '../hunt/repro/replay.ts';
import type { Repro } from '../hunt/repro/repro.ts';
import { inconclusive, runSimulated } from '../hunt/run-simulated.ts';
import { variationOf } from '../hunt/shrink/variations.ts';
import { serveJobs } from '../pool.ts';
import { type ReplayRun, simulatedRun } from './repro-runs.ts';

export interface ReplayJob {
  readonly repro: Repro;
  /** The variation; 0 is the stored test. */
  readonly number: number;
  /** Where run folders are created. */
  readonly store: string;
  /** A failed run to report. The response is then its analyzed folder. */
  readonly failed?: ReplayRun;
}

const knownFailures = workerData as readonly KnownFailure[];

serveJobs(async ({ repro, number, store, failed }: ReplayJob): Promise<ReplayRun | string> => {
  // For every job, because the adapters of two repros may have the same name.
  await loadParts(repro.spec);
  const spec = number === 0 ? repro.spec : variationOf(repro, number);
  if (failed !== undefined) {
    const options = { store, core: 'some' } as const;
    const folder =
      failed.recording ?? (await simulateIntoFolder({ ...spec, trace: true }, options)).folder;
    return (await finishTest(folder, options)).folder;
  }
  if (number > 0)
    return simulatedRun(
      repro,
      number,
      await runSimulated(spec, { knownFailures }).catch(inconclusive),
    );
  const { outcome, folder } = await runStored(repro, { knownFailures }, store);
  const hasFailed = newSymptoms(outcome.verdict).length > 0;
  if (folder !== undefined && !hasFailed) rmSync(folder, { recursive: true, force: true });
  return {
    ...simulatedRun(repro, 0, outcome),
    recording: hasFailed ? folder : undefined,
    warning: otherCloneWarning(spec, outcome.host),
  };
});
