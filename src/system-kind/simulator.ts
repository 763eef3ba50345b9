/** The two ways to simulate a system. Both use the virtual time, network and disks of src/sim. */

import type { TriggerSource } from '#nemesis/schedule/trigger';
import type { History } from '#packages/core/history/operation';
import type { Roles } from '#packages/core/roles';
import type { SimCounters } from '../sim/counters.ts';
import type { SimEvent } from '../sim/events.ts';
import type { SimOptionName } from '../sim/modelled.ts';
import type { NodeEnd } from '../sim/process.ts';
import type { SimTimeline } from '../sim/timeline.ts';
import type { MessageFormat } from './message-format.ts';
import type { SimulatedContext, SimulatedSystem } from './simulated-system.ts';
import type { PrepareTrace } from './source-trace.ts';
import type { TestSpec } from './spec.ts';
import type { Control, Stage } from './stage.ts';
import type { StepLoop } from './step-loop.ts';
import type { RunningSystem } from './system.ts';

export type Simulator = InProcessSimulator | ProgramSimulator;

/**
 * For unmodified programs. They run in a worker process, whose globals the simulated runtime has
 * replaced.
 */
export interface ProgramSimulator {
  readonly runs: 'in-worker';
  /** The options that take effect. Any other draws a warning. */
  readonly models: readonly SimOptionName[];
  /** Whether the nodes communicate over simulated sockets, and not through the harness. */
  readonly hasSockets?: true;
  /** The events that can trigger faults. */
  readonly triggers: readonly TriggerSource[];
  /** Whether a whole test costs less than a checkpoint, or than a message to another thread. */
  readonly isCheap?: true;
  /** What its clients serve, if that needs no trial. Their values are strings. */
  readonly abilities?: Pick<RunningSystem, 'serves' | 'emulation'>;
  /** For tests with the simulator option `stepLoop`, which need no worker process. */
  readonly loop?: StepLoop;
  /** Defined if a replay can name the source lines of a failure. */
  readonly prepareTrace?: PrepareTrace | undefined;
  messageFormat?(): Promise<MessageFormat>;
  /**
   * Called in the worker before each run. Its result starts the cluster within the run. `print`
   * writes to the user's terminal.
   */
  load(
    spec: TestSpec,
    print: (text: string) => void,
    onNote?: (text: string) => void,
  ): Promise<(context: SimulatedContext) => Promise<SimulatedSystem>>;
}

/** For pure state machines, which need no runtime and run in the caller's thread. */
export interface InProcessSimulator {
  readonly runs: 'in-process';
  /** The options that take effect. Any other draws a warning. */
  readonly models: readonly SimOptionName[];
  /** The events that can trigger faults. */
  readonly triggers: readonly TriggerSource[];
  /** Nothing happens in the cluster until its timeline runs. */
  create(context: InProcessContext, options: InProcessOptions): InProcessCluster;
}

export interface InProcessContext {
  readonly spec: TestSpec;
  readonly nodes: readonly string[];
  /** The names of nodes that may join; undefined if the system takes no administrative requests. */
  readonly spares: readonly string[] | undefined;
  readonly rolesOf: (members: readonly string[]) => Roles;
  readonly control: Control;
}

/** The options of `simulate` that an in-process simulator reads. */
export interface InProcessOptions {
  /**
   * Receives the events of the network, the disks and the processes, for diagrams. Has no effect on
   * the run.
   */
  readonly witness?: ((event: SimEvent) => void) | undefined;
  /** Called when a node exits by itself. */
  readonly onEnd?: (end: NodeEnd) => void;
  /** Whether to hash every event into `traceHash`. Slow. */
  readonly hash?: boolean;
  /**
   * Whether nodes pass messages as JSON, which checks that they share no memory. Slow; has no
   * effect on the run.
   */
  readonly serialise?: boolean;
  /** Whether to count the bytes of messages. Slow. */
  readonly measure?: boolean;
  /**
   * The nodes that must make progress after all faults are healed: `all` that run, or for `some`,
   * in half of the tests, a random quorum, with the others stopped. If omitted, none must.
   */
  readonly core?: 'all' | 'some';
}

export interface InProcessCluster {
  readonly timeline: SimTimeline;
  readonly stage: Stage;
  /** The nodes that are not running. */
  down(): readonly string[];
  /** Call it once, at the end of the run. */
  summary(history: History): ClusterSummary;
}

export interface ClusterSummary {
  /** With `hash`. */
  readonly traceHash?: string;
  readonly counters: SimCounters;
  /**
   * The nodes that exited by themselves: they crashed (`system`), or a fault broke their disk
   * (`injected`).
   */
  readonly ends: readonly NodeEnd[];
  /**
   * With `sim.finalChecks`, for each check that started: 1 if it got far enough to be able to fail,
   * otherwise 0.
   */
  readonly finalChecks?: Readonly<Record<string, number>>;
}
