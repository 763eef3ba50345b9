/**
 * The messages between the harness and a simulation worker: a child process in which users'
 * programs run under virtual time.
 */

import type { PassedAssertion } from '#checkers/assertions';
import type { CheckResult } from '#checkers/checker';
import type { FaultRecord } from '#nemesis/schedule/player';
import type { History } from '#packages/core/history/operation';
import type { SourceCoverage } from '#packages/core/source-coverage';
import type { LoggedEvent } from '#reports/trace/event-log';
import type { Feature } from '../../sim/feature.ts';
import type { NodeEnd } from '../../sim/process.ts';
import type { Removal } from '../../sim/runtime/fs/removals.ts';
import type { Captured } from '../../sim/runtime/net/capture.ts';
import type { PatternMatches } from '../../system-kind/protocol.ts';
import type { HostInputs, ModuleBuild } from '../../system-kind/simulated-system.ts';
import type { DebugResults, DebugTask } from '../debug/tasks.ts';
import type { OnProgress } from '../execute/perform.ts';
import type { SentError } from '../execute/sent-error.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import type { Supported } from '../spec/abilities.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { Sighting } from '../triggers/observer.ts';
import type { SlowTest } from './slow-tests.ts';

export interface ProgramJob {
  readonly spec: TestSpec;
  /** Ends the run when a node crashes, as hunts do. */
  readonly stopsAtCrash: boolean;
  /** Keeps the event log. Has no effect on the run. */
  readonly logsEvents?: boolean;
  /** Collects `features`. Has no effect on the run. */
  readonly findsFeatures?: boolean | undefined;
  /** Collects `sightings`. Has no effect on the run. */
  readonly findsPoints?: boolean | undefined;
  /** Collects `source`. Has no effect on the run. */
  readonly coversLines?: boolean | undefined;
  /** A run folder for node logs, traces and samples. */
  readonly files?: { readonly folder: string } | undefined;
  /** Has no effect on the run. */
  readonly debug?: DebugTask;
  /** Only starts the cluster, and fits the test to its clients. */
  readonly isTrial?: boolean;
  /** With `findsPoints`: the crash points that the nodes reached. */
  readonly sightings?: readonly Sighting[];
  /**
   * With `isTrial`: also reports the supported workloads, after trying other values than integers
   * or without.
   */
  readonly values?: 'tried' | 'integers';
}

export interface ProgramRun extends DebugResults {
  /** With workload options that fit the adapter's clients. */
  readonly spec: TestSpec;
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly probes: readonly ProbeRecord[];
  readonly ended: 'exhausted' | 'aborted';
  /** Time 0 of the history on the simulation's timeline. */
  readonly originNs: number;
  readonly endNs: number;
  readonly traceHash: string;
  readonly build?: ModuleBuild;
  /** Of an installed server. */
  readonly version?: string;
  /** If any native program ran. */
  readonly host?: HostInputs;
  /** Whether a node is a native program. */
  readonly isNative: boolean;
  readonly counts: Readonly<Record<'messages' | 'bytes' | 'fsyncs' | 'events', number>>;
  readonly ends: readonly NodeEnd[];
  /** When nodes became leaders, on the clock of the history. */
  readonly electedNs: readonly number[];
  /** The result of checking the protocol events, with their `eventCounts`. */
  readonly invariants: CheckResult;
  /** What the patterns of `events` matched, by event. */
  readonly matches: ReadonlyMap<string, PatternMatches> | undefined;
  readonly down: readonly string[];
  /**
   * The directories that existed before the workload and are gone at the end, on the clock of the
   * history.
   */
  readonly removed: readonly (Removal & { readonly node: string })[];
  /**
   * On the clock of the history, so the start of the cluster has negative times. Empty without
   * `logsEvents`.
   */
  readonly events: readonly LoggedEvent[];
  /** With `files`: the bytes of the messages between nodes. */
  readonly captured?: Captured | undefined;
  /** What each node printed. */
  readonly logs: ReadonlyMap<string, string>;
  /** When each of those lines began. */
  readonly logTimesMs: ReadonlyMap<string, readonly number[]>;
  /** The first line about each outcome of each assertion on each node. */
  readonly assertions: readonly PassedAssertion[];
  /** With `findsFeatures`: what the nodes reached during the workload. */
  readonly features?: readonly Feature[];
  /** With `coversLines`: what this test and the worker's earlier ones have reached. */
  readonly source?: SourceCoverage;
  /** With `values`. */
  readonly supported?: Supported;
}

export type Request = { readonly job: ProgramJob } | 'abort' | 'interrupt' | 'heap';

export type Response =
  | { readonly kind: 'progress'; readonly progress: Parameters<OnProgress> }
  | { readonly kind: 'slow'; readonly test: SlowTest }
  | { readonly kind: 'print' | 'slow-build'; readonly text: string }
  | { readonly kind: 'done'; readonly run: ProgramRun }
  | { readonly kind: 'failed'; readonly error: SentError }
  | { readonly kind: 'heap'; readonly bytes: number; readonly residentBytes: number }
  /**
   * A source file has changed since this worker loaded it, or was loaded without the coverage that
   * the job needs.
   */
  | { readonly kind: 'stale' };

/** Precedes the watchdog's message on the worker's stderr. */
export const busyMarker = 'dissent-busy-loop:';
