/** Runs the repros of a suite: simulated ones in worker threads, and real ones in processes. */

import { messageOf } from '#packages/core/errors';
import { whyUnchecked } from '../../run/analyze/claims.ts';
import { newSymptoms } from '../hunt/known/match.ts';
import { parallelClusters } from '../hunt/real.ts';
import { runRealInProcess } from '../hunt/real-process.ts';
import { discard, type RealOptions } from '../hunt/run-real.ts';
import { unlessAborted } from '../hunt/simulated-tests.ts';
import { claimsOfTest } from '../hunt/test-claims.ts';
import { Pool } from '../pool.ts';
import type { ReplayRun, ReproRuns } from './repro-runs.ts';
import type { Runner } from './share.ts';
import type { ReplayJob } from './worker.ts';

type Options = Omit<RealOptions, 'words'>;

export function simulatedRunner(
  workers: number,
  { knownFailures, signal, store }: Options,
): Required<Runner> & AsyncDisposable {
  const program = new URL(import.meta.resolve('#src/batch/replay/worker'));
  const pool = new Pool<ReplayJob, unknown>(program, workers, knownFailures);
  const request = async <T>(job: ReplayJob): Promise<T | undefined> =>
    signal?.aborted ? undefined : unlessAborted(pool.run(job) as Promise<T>, signal);
  return {
    workers,
    run: ({ repro }, number) => request<ReplayRun>({ repro, number, store }),
    async report({ repro, failed: number, runs, file }) {
      if (number === undefined) return;
      const failed = runs.get(number) as ReplayRun;
      const added = await request<string>({ repro, number, store, failed }).then(
        (folder) => folder !== undefined && { folder },
        (error: unknown) => ({ warning: `${file} has no report: ${messageOf(error)}` }),
      );
      runs.set(number, { ...failed, ...added });
    },
    [Symbol.asyncDispose]: () => pool[Symbol.asyncDispose](),
  };
}

/** Never more clusters than the machine can run without disturbing their timing. */
export const realRunner = (
  repros: readonly ReproRuns[],
  workers: number,
  options: Options,
): Runner => ({
  workers: Math.min(
    options.ports === undefined ? workers : 1,
    ...repros.map(({ repro: { spec } }) =>
      parallelClusters(
        { system: spec.system, systemOptions: spec.systemOptions },
        options.toxiproxy,
      ),
    ),
  ),
  async run({ repro }) {
    const outcome = await runRealInProcess(repro.spec, options);
    if (outcome === undefined) return undefined;
    const { verdict, results, folder } = outcome;
    if (newSymptoms(verdict).length > 0) return { verdict, isEvidence: true, folder };
    if (results.valid !== 'unknown') discard(outcome);
    return options.signal?.aborted
      ? undefined
      : {
          verdict,
          isEvidence:
            results.valid !== 'unknown' && !claimsOfTest({ spec: repro.spec, outcome }).isCutShort,
          gap: whyUnchecked(repro.failure, outcome.claims),
        };
  },
});
