/** Simulates a whole test in memory. The same spec gives the same run in any process. */

import { BadInput } from '#packages/core/errors';
import type { InProcessOptions } from '../../system-kind/simulator.ts';
import { type BuiltinObservers, systems } from '../../systems/index.ts';
import type { ProgramJob } from '../programs/jobs.ts';
import { simulateProgram } from '../programs/simulate-program.ts';
import type { TestSpec } from '../spec/spec.ts';
import { refuseUnobservable } from '../triggers/observable.ts';
import type { OnProgress } from './running-test.ts';
import { simulateInProcess } from './simulate-in-process.ts';
import type { SimulatedRun } from './simulated-run.ts';

export interface SimulateOptions extends InProcessOptions, BuiltinObservers {
  /** Aborting it ends the run early. */
  readonly signal?: AbortSignal;
  readonly onProgress?: OnProgress;
  /** A run folder for the nodes' logs, traces and samples. */
  readonly files?: ProgramJob['files'];
  /** Built-in algorithms: receives the nodes' periodic statuses as JSON lines. */
  readonly onSamples?: (lines: string) => void;
  /** Built-in algorithms: receives the lines of the run's log. */
  readonly log?: (line: string) => void;
  /**
   * Built-in algorithms: after the test, waits until the replicas converge and respond to all
   * requests, or stall for this many ms.
   */
  readonly settleMs?: number;
  /** Built-in algorithms: after that, leaves the cluster idle for this many ms. */
  readonly idleMs?: number;
  /**
   * Programs: runs the test a second time in a fresh worker, and rejects with Undecided if the runs
   * differ. Also keeps `events`.
   */
  readonly isVerified?: boolean;
  /** Programs: runs in a process that ends with the run, and so keeps no memory. */
  readonly isFresh?: boolean | undefined;
  /** Programs: collects `sightings`. Has no effect on the run. */
  readonly findsPoints?: boolean | undefined;
  /** Native programs: collects `source`. Has no effect on the run. */
  readonly coversLines?: boolean | undefined;
  /** Programs: as in `ProgramJob`. */
  readonly usesCheckpoints?: boolean | undefined;
  readonly spool?: string | undefined;
  readonly captures?: boolean | undefined;
  readonly purpose?: 'inference';
  readonly endsEarly?: boolean | undefined;
  readonly announcesStall?: boolean | undefined;
  readonly trustsStall?: boolean | undefined;
  readonly skipsFinalPhase?: boolean | undefined;
  /** Programs: waits for a debugger on this port. */
  readonly inspectPort?: number | undefined;
}

/**
 * Simulates a test without checking it. Whatever the system under test does is in the result, never
 * an exception.
 *
 * Rejects with BadInput for a test that cannot be run, and with HarnessFailure if the simulation
 * itself fails.
 */
export async function simulate(
  spec: TestSpec,
  options: SimulateOptions = {},
): Promise<SimulatedRun> {
  const simulator = systems.get(spec.system)?.simulation;
  if (simulator === undefined)
    throw new BadInput(`the system "${spec.system}" cannot be simulated`);
  refuseUnobservable({ ...spec, world: 'sim' });
  return simulator.runs === 'in-worker'
    ? simulateProgram(spec, options)
    : simulateInProcess(simulator, spec, options);
}
