/**
 * Checks that a hunt's simulated programs are deterministic, by running some tests twice and
 * comparing the hashes of their events. Stepped nodes have a check of their own (`loop-modes.ts`),
 * and a failure is repeated when its repro is saved.
 */

import type { SimulatedOutcome } from '../../run/outcome.ts';
import { notDeterministic } from '../../run/programs/run-program.ts';
import { sharedWorker } from '../../run/programs/shared-worker.ts';
import { traceHashOf } from '../../run/programs/simulate-program.ts';
import { programSimulatorOf } from '../../systems/index.ts';
import type { Origin } from './attempt.ts';
import { isGo } from './generate/program.ts';
import { newSymptoms } from './known/match.ts';
import { distrustCheckpoints, runSimulated, type SimulatedOptions } from './run-simulated.ts';
import type { Run } from './runner.ts';
import type { HuntSubject } from './subject.ts';

/**
 * Whether the hunt has a custom workload or fault. Its module stays loaded, and so keeps its state,
 * between the runs of one process.
 */
const hasCustomParts = ({ workloadFile, faultFiles = [] }: HuntSubject): boolean =>
  workloadFile !== undefined || faultFiles.length > 0;

/**
 * Whether a second run in the same simulation process is as independent as one in a new process.
 * That is false for a Node program, which runs inside that process.
 */
export const startsAnew = (subject: HuntSubject): boolean =>
  (subject.isNative === true || isGo(subject)) && !hasCustomParts(subject);

/**
 * The seeds that run twice: those equal to `offset` modulo `period`, or modulo `cheapPeriod` if
 * tests are cheap. A program may become nondeterministic only after some faults, so the first test
 * is not enough. The offset spares a short hunt the start of a second process.
 */
const sample = { offset: 50, period: 200, cheapPeriod: 2000 };

/** Returns the simulation process in which a test runs a second time, or undefined for none. */
function repetitionOf(
  subject: HuntSubject,
  { seed, isFirst = false }: Origin,
  hasFailed: boolean,
): 'same' | 'new' | undefined {
  const simulator = programSimulatorOf(subject.system);
  if (simulator === undefined || hasFailed) return undefined;
  if (seed % (simulator.isCheap ? sample.cheapPeriod : sample.period) === sample.offset)
    return 'new';
  if (!isFirst || sharedWorker()) return undefined;
  return hasCustomParts(subject) ? 'new' : 'same';
}

/**
 * Repeats the run if that is due, and returns the outcome that counts. Rejects with Undecided if
 * the program is not deterministic.
 */
export async function checkedByRepetition(
  subject: HuntSubject,
  origin: Origin,
  { spec, outcome }: Run<SimulatedOutcome>,
  options: SimulatedOptions,
): Promise<SimulatedOutcome> {
  const process = repetitionOf(subject, origin, newSymptoms(outcome.verdict).length > 0);
  if (process === undefined || outcome.traceHash === undefined) return outcome;
  const traceHash = await traceHashOf(spec, { ...options, isFresh: process === 'new' });
  if (traceHash === outcome.traceHash) return outcome;
  // The runs differ. Two more runs with event logs can tell where they diverge.
  const again = await runSimulated(spec, { ...options, isVerified: true });
  if (outcome.branchedAtNs === undefined)
    throw notDeterministic(spec, 'Two further runs were identical.');
  // The first run resumed a checkpoint, which must be what made it differ.
  distrustCheckpoints(origin.seed);
  return again;
}
