/**
 * The functions that worker threads run. Their arguments and results are cloned. The first argument
 * is a test, a hunt's subject or a repro, whose custom parts the worker loads.
 */

import { simulatedTrial, traceHashOf } from '../../run/programs/simulate-program.ts';
import { loadParts } from '../../run/spec/parts.ts';
import { registerSystemFile } from '../../run/spec/system-files.ts';
import { failurePage } from '../hunt/repro/explain.ts';
import { runStored } from '../hunt/repro/replay.ts';
import { runAttempts } from '../hunt/run-attempts.ts';
import { recordSimulated, reportSimulated, runSimulated } from '../hunt/run-simulated.ts';
import { runCandidate, shrinkTest } from '../hunt/shrink/shrink-simulated.ts';

export const jobs = {
  simulatedTrial,
  traceHashOf,
  runAttempts,
  runSimulated,
  runCandidate,
  runStored,
  recordSimulated,
  reportSimulated,
  shrinkTest,
  failurePage,
};

export type Jobs = typeof jobs;

export interface Job {
  readonly name: keyof Jobs;
  readonly args: Parameters<Jobs[keyof Jobs]>;
}

/** For one job at a time. It builds nothing, because the command has. */
export function jobRunner(): (job: Job, closed?: AbortSignal) => Promise<unknown> {
  let loaded = '';
  return async ({ name, args }, closed) => {
    const [first] = args;
    const { systemFile, workloadFile, faultFiles } = 'spec' in first ? first.spec : first;
    const files = { systemFile, workloadFile, faultFiles };
    // The adapters of two repros may have the same name.
    if (loaded !== JSON.stringify(files)) {
      loaded = '';
      await loadParts(files, registerSystemFile);
      loaded = JSON.stringify(files);
    }
    return Reflect.apply(jobs[name], undefined, name === 'runAttempts' ? [...args, closed] : args);
  };
}
