/** Simulates a whole test in memory. The same spec gives the same run in any process. */

import type { CheckResult } from '#checkers/checker';
import type { FaultRecord } from '#nemesis/schedule/player';
import { BadInput } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import type { SourceCoverage } from '#packages/core/source-coverage';
import type { LoggedEvent } from '#reports/trace/event-log';
import type { Feature } from '../../sim/feature.ts';
import type { NodeEnd } from '../../sim/process.ts';
import type { HostInputs, ModuleBuild } from '../../system-kind/simulated-system.ts';
import type { ClusterSummary, InProcessOptions } from '../../system-kind/simulator.ts';
import { type BuiltinObservers, systems } from '../../systems/index.ts';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import { simulateProgram } from '../programs/simulate-program.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import type { TestSpec } from '../spec/spec.ts';
import { refuseUnobservable } from '../triggers/observable.ts';
import type { Sighting } from '../triggers/observer.ts';
import type { OnProgress } from './perform.ts';
import { simulateInProcess } from './simulate-in-process.ts';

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
  /** Programs: collects `features`. Has no effect on the run. */
  readonly features?: boolean | undefined;
  /** Programs: collects `sightings`. Has no effect on the run. */
  readonly findsPoints?: boolean | undefined;
  /** Native programs: collects `source`. Has no effect on the run. */
  readonly coversLines?: boolean | undefined;
  /** Programs: waits for a debugger on this port. */
  readonly inspectPort?: number | undefined;
}

export interface Simulated extends ClusterSummary {
  readonly history: History;
  /** One per entry of the schedule, and one per retry. */
  readonly faults: readonly FaultRecord[];
  readonly probes: readonly ProbeRecord[];
  readonly ended: 'exhausted' | 'aborted';
  /** Virtual time at the end, in ns. */
  readonly endNs: number;
  /** Those of `ends` that crashed, mostly on a failed assertion. */
  readonly brokenNodes: readonly NodeEnd[];
  /** Go servers: the module that ran. */
  readonly build?: ModuleBuild;
  /** Installed servers: their version. */
  readonly version?: string;
  /** Native programs: the files and the CPU that the run depends on. */
  readonly host?: HostInputs;
  /** The nodes that were not running at the end. */
  readonly down: readonly string[];
  /** With `settleMs`: the running nodes whose commit index still lagged. */
  readonly behind: readonly string[];
  /** With `settleMs`: the running nodes that still owed clients a response. */
  readonly owing: readonly string[];
  /** With `idleMs`: the idle interval. */
  readonly idle?: { readonly fromNs: number; readonly untilNs: number };
  /** Programs: the test, with workload options that fit the adapter's clients. */
  readonly spec?: TestSpec;
  /** Programs: when nodes became leaders, in ns. */
  readonly electedNs?: readonly number[];
  /** Programs: the result of checking their protocol events, with their `eventCounts`. */
  readonly invariants?: CheckResult;
  /** Programs: what the patterns of `events` matched. */
  readonly matches?: ProgramRun['matches'];
  /** Programs: what each node printed. */
  readonly logs?: ReadonlyMap<string, string>;
  readonly logTimesMs?: ProgramRun['logTimesMs'];
  /** Programs: the directories that disappeared from the nodes' data. */
  readonly removed?: ProgramRun['removed'];
  /** Programs, with `isVerified`: output, messages and process changes. */
  readonly events?: readonly LoggedEvent[];
  /** Programs, with `files`: the bytes of the messages between nodes. */
  readonly captured?: ProgramRun['captured'];
  /** Programs: whether a node is a native program. */
  readonly isNative?: boolean;
  /** Programs, with `features`: what the nodes reached during the workload, in order of time. */
  readonly features?: readonly Feature[];
  /** Programs, with `findsPoints`: the crash points that the nodes reached. */
  readonly sightings?: readonly Sighting[];
  /** Native programs, with `coversLines`: the lines that this thread's tests have reached. */
  readonly source?: SourceCoverage;
  /** Programs that make assertions: the result of checking them. */
  readonly assertions?: CheckResult;
}

/**
 * Simulates a test without checking it. Whatever the system under test does is in the result, never
 * an exception.
 *
 * Rejects with BadInput for a test that cannot be run, and with HarnessFailure if the simulation
 * itself fails.
 */
export async function simulate(spec: TestSpec, options: SimulateOptions = {}): Promise<Simulated> {
  const simulator = systems.get(spec.system)?.simulation;
  if (simulator === undefined)
    throw new BadInput(`the system "${spec.system}" cannot be simulated`);
  refuseUnobservable({ ...spec, world: 'sim' });
  const run = await (simulator.runs === 'in-worker'
    ? simulateProgram(spec, options)
    : simulateInProcess(simulator, spec, options));
  return { ...run, brokenNodes: run.ends.filter(({ cause }) => cause === 'system') };
}
