/**
 * The functions that worker threads run. Their arguments and results are cloned. The first argument
 * is a test, a hunt's subject or a repro, whose custom parts the worker loads.
 */

import { enterCommandScope } from '#packages/core/command-scope';
import type { Inference } from '../../run/messages/infer/infer.ts';
import { simulatedTrial } from '../../run/programs/simulate-program.ts';
import type { TestRequest } from '../../run/spec/build-spec.ts';
import { loadParts } from '../../run/spec/parts.ts';
import { registerSystemFile } from '../../run/spec/system-files.ts';
import type { Captured } from '../../sim/runtime/net/capture.ts';
import { failurePage } from '../hunt/repro/explain.ts';
import { runStored } from '../hunt/repro/replay.ts';
import { runAttempts } from '../hunt/run-attempts.ts';
import { recordSimulated, reportSimulated, runSimulated } from '../hunt/run-simulated.ts';
import { runCandidate, shrinkTest } from '../hunt/shrink/shrink-simulated.ts';

/** Loaded on demand, because an adapter with a mapping never needs it. */
const inferMapping = async (
  request: TestRequest & { readonly systemFile: string | undefined },
  trial: Captured | undefined,
): Promise<Inference> =>
  (await import('../../run/messages/infer/infer.ts')).inferMapping(request, trial);

export const jobs = {
  inferMapping,
  simulatedTrial,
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
  /** Numbers the calls of the library that share a thread. Each gets a command scope of its own. */
  readonly caller?: number;
}

/** For one job at a time. It builds nothing, because the command has. */
export function jobRunner(): (job: Job, closed?: AbortSignal) => Promise<unknown> {
  let loaded = '';
  let served: { readonly caller: number; readonly scope: Disposable } | undefined;
  return async ({ name, args, caller }, closed) => {
    if (caller !== undefined && caller !== served?.caller) {
      served?.scope[Symbol.dispose]();
      [served, loaded] = [{ caller, scope: enterCommandScope() }, ''];
    }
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
