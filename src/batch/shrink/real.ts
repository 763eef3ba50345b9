/** `dissent shrink` for a repro of a real cluster, one run at a time. */

import { notRepeated } from '../hunt/repro/repro.ts';
import { defaultAttempts } from '../hunt/repro/reproduction-rate.ts';
import { retryingStart } from '../hunt/retry-start.ts';
import { discard, type RealOutcome, realCandidates, runReal } from '../hunt/run-real.ts';
import type { RunTest } from '../hunt/runner.ts';
import { shrinkFailure } from '../hunt/shrink/shrink-failure.ts';
import type { ReproFile } from './repro-file.ts';
import { noLongerFails, type ShrinkTask, showingRecorded } from './task.ts';

async function failingRun({ repro }: ReproFile, run: RunTest<RealOutcome>, task: ShrinkTask) {
  let first: RealOutcome | undefined;
  let runs = 0;
  do {
    const outcome = await run(repro.spec);
    const same = outcome && showingRecorded(repro, outcome);
    if (outcome === undefined || same !== undefined) return same;
    discard(outcome);
    if (task.signal.aborted) return undefined;
    first ??= outcome;
    runs += 1;
    task.onProgress('reproducing', runs);
  } while (runs < defaultAttempts(repro.again) && task.leftMs() > 0);
  throw noLongerFails(repro, runs, first);
}

/** The file is written only at the end, because a real repro is incomplete without its rate. */
export async function shrinkReal(file: ReproFile, task: ShrinkTask): Promise<void> {
  const { signal } = task;
  const run = retryingStart(
    (spec, until = signal) => runReal(spec, { ...task, signal: until }),
    undefined,
  );
  const outcome = await failingRun(file, run, task);
  if (outcome === undefined) return;
  const repro = await shrinkFailure(
    { spec: file.repro.spec, outcome },
    realCandidates(run, task.runsPerCandidate),
    {
      budgetMs: task.leftMs(),
      signal,
      onRun: (runs) => task.onProgress('shrinking', runs),
    },
  );
  // A test that did not fail again is no better than the stored one.
  if (repro.again !== notRepeated && repro.again?.failed) file.save(repro, repro.origin.tried);
}
