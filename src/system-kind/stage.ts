/** What `execute` and an environment, real or simulated, know of each other. */

import type { Clock, MovableSleeps } from '#nemesis/schedule/clock';
import type { FaultRecord } from '#nemesis/schedule/player';
import type { WatchEvents } from '#nemesis/schedule/trigger';
import type { Operation } from '#packages/core/history/operation';
import type { ThrottledProcess } from '#packages/core/metrics/node-cpu';
import type { HarnessUsage } from '#packages/core/metrics/usage';
import type { ThreadDump } from '#reports/threads/types';
import type { TestSpec } from './spec.ts';
import type { Core, Stall } from './stall.ts';
import type { RunningSystem } from './system.ts';
import type { Timeline } from './timeline.ts';

/** Returns no promise in a simulation, where waiting for one could reorder events. */
export type DumpThreads = (phase: ThreadDump['phase'], timeNs: number) => Promise<void> | undefined;

/** What only the environment can tell the final phase about its nodes. */
interface LivenessHooks {
  /**
   * Whether this node will serve no client for the rest of the run, so that the final phase need
   * not wait for it.
   */
  readonly isLost?: (node: string, isServing: boolean) => boolean;
  /**
   * Called once all faults are healed. Returns the core: the nodes that must make progress from
   * then on. If omitted, none must.
   */
  readonly chooseCore?: () => readonly string[];
  /** Further liveness checks, once the core has shown progress. */
  readonly inspect?: (core: Core) => Promise<Stall | undefined>;
  /** What each node is waiting for, one sentence per node. */
  readonly describeWaiting?: () => readonly string[];
}

/** A main phase that has ended before the test's clients and nemesis would start. */
export interface PlayedEpisode {
  /** The test that repeats it. */
  readonly spec: TestSpec;
  readonly history: readonly Omit<Operation, 'index'>[];
  readonly faults: readonly FaultRecord[];
  /** The nodes that stay down in the final check `survivors`. */
  readonly absent: readonly string[];
  /** By client thread: the process as which it continues. */
  readonly processes: readonly number[];
  readonly inputs: number;
  /** Restarts the nodes that its faults have left down. */
  heal(): Promise<void>;
}

/** A running cluster and its time. */
export interface Stage {
  /** `src/run/recovery/plan.ts` derives the final phase from it. */
  readonly environment: 'real' | 'simulated-built-in' | 'simulated-program' | 'step-loop';
  readonly system: Pick<
    RunningSystem,
    | 'world'
    | 'connect'
    | 'statuses'
    | 'requests'
    | 'marker'
    | 'mayBeWriteOnce'
    | 'decisionMarker'
    | 'hasLog'
    | 'loggedProgress'
    | 'appliedIndices'
    | 'isCaughtUp'
    | 'openCalls'
    | 'replicaEvidence'
    | 'startClients'
    | 'clientStartupMs'
    | 'linkTraffic'
    | 'usage'
  > & {
    /**
     * The number of client requests that each node has left without a response, if they are
     * counted.
     */
    readonly owing?: ReadonlyMap<string, number>;
    /** See `SimulatedSystem`. */
    calm?(): void;
  };
  /** Time 0 is the start of the history. */
  readonly timeline: Timeline;
  /** The same time, with promises. */
  readonly clock: Clock;
  readonly liveness: LivenessHooks;
  /** The time between two polls of the nodes' statuses, if it is not the usual one. */
  readonly sampleEveryMs?: number | undefined;
  /** Only in real time. */
  readonly harnessUsage?: () => HarnessUsage;
  /** Only with `--node-cpu`. */
  readonly throttle?:
    | { readonly cores: number; begin(): void; end(): readonly ThrottledProcess[] }
    | undefined;
  readonly episode?: PlayedEpisode | undefined;
  /** The events that can trigger faults. */
  readonly watchEvents?: WatchEvents;
  /**
   * Whether the main phase lasts the test's whole time even if its scripted operations end sooner.
   * Otherwise removing an operation moves the end of the faults, and the shrinker can lose the
   * failure.
   */
  readonly outlastsScript?: boolean;
  /** Only where a branch can begin during the workload. */
  readonly amendments?: Amendments;
  /** Aborting it heals all faults and ends the main phase. */
  readonly healEarly?: AbortSignal;
  /** Called at a stall. Omitted without a run folder. */
  readonly dumpThreads?: DumpThreads | undefined;
}

/** The fields of a test that can change during its workload. */
export const planFields = [
  'schedule',
  'operations',
  'time',
  'finalChecks',
  'survivors',
  'checkTimeoutMs',
  'focus',
] as const;

/** Changes a running test, as if it had been the other one from the start. */
export interface Amendments extends MovableSleeps {
  /**
   * Called when the interpreter wakes up. It then has no timer that depends on the plan, so only
   * this call amends the test.
   */
  readonly onDue: () => void;
  subscribe(listener: (amended: TestSpec) => void): void;
}

/** An `info` record of the nemesis, such as a node's exit. `time` is by default the present. */
export type Remark = Pick<Operation, 'f' | 'node' | 'error' | 'value'> & { readonly time?: number };

/** Lets an environment's callbacks add to the history and end the run. */
export interface Control {
  /** Aborted when the run ends early, for any reason. */
  readonly signal: AbortSignal;
  /**
   * A remark made before the history starts is recorded at time 0; one made after its end is
   * dropped.
   */
  remark(remark: Remark): void;
  /** Ends the run for a reason that is in its history, which is then checked. */
  stop(reason: string): void;
  /** Ends the run, and makes `execute` reject with this error. */
  fail(error: unknown): void;
}
