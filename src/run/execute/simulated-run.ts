/** The record of a simulation. The simulator builds it, and later steps only add to it. */

import type { CheckResult } from '#checkers/checker';
import type { FaultRecord } from '#nemesis/schedule/player';
import type { History } from '#packages/core/history/operation';
import type { SourceCoverage } from '#packages/core/source-coverage';
import type { SourceStep } from '#reports/source/types';
import type { LoggedEvent } from '#reports/trace/event-log';
import type { Removal } from '../../sim/runtime/fs/removals.ts';
import type { Captured } from '../../sim/runtime/net/capture.ts';
import type { Explored } from '../../system-kind/episode.ts';
import type { PatternMatches } from '../../system-kind/protocol.ts';
import type { HostInputs, ModuleBuild } from '../../system-kind/simulated-system.ts';
import type { ClusterSummary } from '../../system-kind/simulator.ts';
import type { DebugResults } from '../debug/tasks.ts';
import type { SpooledEvents } from '../programs/event-log.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import type { Supported } from '../spec/abilities.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { Occurrences, Sighting } from '../triggers/observer.ts';
import type { Suspicion } from '../triggers/suspicions.ts';

export interface SimulatedRun extends ClusterSummary, Partial<ProgramFields>, BuiltinFields {
  readonly history: History;
  /** One per entry of the schedule, and one per retry. */
  readonly faults: readonly FaultRecord[];
  readonly probes: readonly ProbeRecord[];
  /** The nodes that are known to have written nothing to their disks. */
  readonly neverStored?: readonly string[];
  readonly ended: 'exhausted' | 'aborted';
  /** Virtual time at the end, in ns. */
  readonly endNs: number;
  /** The nodes that were not running at the end. */
  readonly down: readonly string[];
}

/** What only the run of a built-in algorithm has. */
interface BuiltinFields {
  /** With `settleMs`: the running nodes whose commit index still lagged. */
  readonly behind?: readonly string[];
  /** With `settleMs`: the running nodes that still owed clients a response. */
  readonly owing?: readonly string[];
  /** With `idleMs`: the idle interval. */
  readonly idle?: { readonly fromNs: number; readonly untilNs: number };
}

/** What only the run of a program has. The options are those of `ProgramJob`. */
export interface ProgramFields extends DebugResults {
  /** With workload options that fit the adapter's clients. */
  readonly spec: TestSpec;
  /** With `endsEarly` or an `episode`: the test that has this run, if it is not the given one. */
  readonly shortened?: TestSpec | undefined;
  readonly explored?: Explored;
  /** Time 0 of the history on the simulation's timeline. */
  readonly originNs: number;
  readonly traceHash: string;
  /** If it continued from a checkpoint: the time of that on the simulation's timeline. */
  readonly branchedAtNs?: number;
  /** The steps until the cluster served. */
  readonly startSteps: number;
  /** Of a trial: the CPU time of its native programs until then. */
  readonly startCpuMs?: number;
  readonly build?: ModuleBuild;
  /** Of an installed server. */
  readonly version?: string;
  /** If any native program ran. */
  readonly host?: HostInputs;
  /** Whether a node is a native program. */
  readonly isNative: boolean;
  /** How often a thread, or a goroutine of an async node, was delayed at a source line. */
  readonly lineDelays: number;
  /** When nodes became leaders, on the clock of the history. */
  readonly electedNs: readonly number[];
  /** Where and when elections began, on the same clock. */
  readonly candidacies: readonly { readonly node: string; readonly timeNs: number }[];
  /** Where and when snapshots were installed, on the same clock. */
  readonly snapshots: readonly { readonly node: string; readonly timeNs: number }[];
  /** The result of checking the protocol events, with their `eventCounts`. */
  readonly invariants: CheckResult;
  /** What the patterns of `events` matched, by event. */
  readonly matches: ReadonlyMap<string, PatternMatches> | undefined;
  /**
   * The directories that existed before the workload and are gone at the end, on the clock of the
   * history.
   */
  readonly removed: readonly (Removal & { readonly node: string })[];
  /**
   * On the clock of the history, so the start of the cluster has negative times. Empty without
   * `logsEvents`, and with `spool`.
   */
  readonly events: readonly LoggedEvent[];
  /** With `spool`: the event log, which `eventBatches` reads. */
  readonly spooledEvents?: SpooledEvents;
  /** With `files`: the bytes of the messages between nodes. */
  readonly captured?: Captured | undefined;
  /** What each node printed. */
  readonly logs: ReadonlyMap<string, string>;
  /** When each of those lines began. */
  readonly logTimesMs: ReadonlyMap<string, readonly number[]>;
  /** The result of checking its assertions, if it makes any. */
  readonly assertions?: CheckResult;
  /** With `findsPoints`: the crash points that the nodes reached. */
  readonly sightings?: readonly Sighting[];
  readonly occurrences?: ReadonlyMap<string, Occurrences>;
  readonly suspicions?: readonly Suspicion[];
  /** With `coversLines`: what this test and the worker's earlier ones have reached. */
  readonly source?: SourceCoverage;
  /** What traced stepped nodes did, on the clock of the history. */
  readonly sourceSteps?: readonly SourceStep[];
  /** With `values`. */
  readonly supported?: Supported;
}
