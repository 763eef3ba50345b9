/**
 * The functions that worker threads run. Their arguments and results are cloned. The first argument
 * is a test, a hunt's subject or a repro, whose custom parts the worker loads.
 */

import { simulatedTrial, traceHashOf } from '../../run/programs/simulate-program.ts';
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
