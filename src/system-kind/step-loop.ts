/**
 * The step loop runs a system that does no I/O of its own, in the thread of the test. Its program
 * is an ordinary process, and virtual time stands still while that handles the inputs of a step.
 */

import type { AssertionLog } from '#checkers/assertions';
import type { LogEvent } from '#checkers/invariants/log-event';
import type { World } from '#nemesis/world/world';
import type { SimCounters } from '../sim/counters.ts';
import type { NodeEnd } from '../sim/process.ts';
import type { RecordEvent } from '../sim/runtime/kernel/event-logger.ts';
import type { NodeEvent, Simulation } from '../sim/runtime/kernel/simulation.ts';
import type { MessageCapture } from '../sim/runtime/net/capture.ts';
import type { SimLog } from '../sim/runtime/node-log.ts';
import type { SimTimeline } from '../sim/timeline.ts';
import type { TraceHash } from '../sim/trace-hash.ts';
import type { Action, Episode, Explored, Link } from './episode.ts';
import type { SimulatedSystem } from './simulated-system.ts';
import type { TestSpec } from './spec.ts';
import type { PlayedEpisode } from './stage.ts';
import type { Stall } from './stall.ts';

/** The step with which a stall is confirmed: the mean latency of the default network. */
export const shortStepMs = 1;

/** Whether a test of the step loop checks only eventual progress after its faults. */
export const hasMinimalFinalPhase = ({ sim, finalChecks = [] }: TestSpec): boolean =>
  sim?.shortFinalPhase === true &&
  finalChecks.every((check) => check === 'survivors' || check === 'idle');

/** The guarantees between a program's own client and a node, the strongest first. */
export const clientNetworks = ['rpc', 'stream', 'datagram'] as const;
export type ClientNetwork = (typeof clientNetworks)[number];

/** A test with the names of its nodes. */
export interface Named {
  readonly spec: TestSpec;
  readonly nodes: readonly string[];
  readonly spares: readonly string[] | undefined;
}

export interface LoopContext extends Named {
  readonly timeline: SimTimeline;
  /** Gets the effects of the nodes. */
  readonly hash: TraceHash;
  /** Gets their assertions. */
  readonly assertions: AssertionLog;
  /** The program runs in this runtime, whose time follows that of the loop. */
  readonly simulation: Simulation | undefined;
  /** Whether the program's process may be that of an earlier test. */
  readonly reusesProcess: boolean;
  /** See `ProgramJob`. */
  readonly hasSearched?: boolean | undefined;
  readonly shortStepsFromNs?: number | undefined;
  /** Undefined unless people will read the run. */
  readonly record: RecordEvent | undefined;
  readonly capture: MessageCapture | undefined;
  /** Counts the operations that clients have invoked so far. */
  readonly operations: () => number;
  readonly onEvent: (event: LogEvent) => void;
  readonly onNodeEvent: (event: NodeEvent) => void;
  /** See `SimulatedContext`. */
  readonly onActivity: ((node: string, what: string) => void) | undefined;
  onEnd(end: NodeEnd): void;
  /** The test cannot go on. */
  readonly onStall: (stall: Stall) => void;
  readonly onBadInput: (error: Error) => void;
  /** Whether a failure or an interruption has ended the test. */
  readonly isStopped: () => boolean;
  /** Creates the session of a system that takes no requests, in place of the loop's clients. */
  readonly sessionOf?: (world: World) => Pick<SimulatedSystem, 'world' | 'connect'>;
}

export interface LoopCluster extends Disposable {
  /** Starts the nodes. Resolves when an election begins, and rejects with BadInput if none does. */
  start(): Promise<void>;
  /** Instead of `start`: runs an episode, and leaves the nodes to the loop for the final phase. */
  play(episode: Episode): Promise<PlayedEpisode>;
  /** From now on the network, the disks and the steps are those of the test. */
  beginFaults(): void;
  /** The pending requests of clients time out now, unless the faults are over. */
  abandonRequests(): void;
  readonly system: Omit<SimulatedSystem, 'nodes' | 'traffic' | typeof Symbol.asyncDispose>;
  /** Of the nodes that have started. */
  logs(): ReadonlyMap<string, SimLog>;
  down(): readonly string[];
  /** Whether messages pass in this direction. */
  isOpen(from: string, to: string): boolean;
  counters(): SimCounters;
  /** Says which node is doing what, for the progress of a slow test. */
  activity(): string | undefined;
}

/** Replays lists of actions with the quick checks of a search. */
export interface QuickRunner extends Disposable {
  /** Resolves with the kind of failure that it suspects, and the actions that were executed. */
  run(
    actions: readonly Action[],
    options: {
      readonly endsCalm: boolean;
      /** The links on which the messages that no action delivers arrive at once. */
      readonly lossless?: readonly Link[];
    },
  ): Promise<{ readonly name: string; readonly actions: readonly Action[] } | undefined>;
}

/** Runs episodes in an ordinary process, without a record and without a verdict. */
/** An episode that seems to fail. */
export type Found = Required<
  Pick<Episode, 'seed' | 'profile' | 'actions' | 'absent' | 'suspicion'>
>;

/** Called with the number of inputs of each episode that an explorer has run. */
export type OnInputs = (inputs: number) => void;

export interface Explorer {
  /** Runs the episode's `search`. `found` is an episode that seems to fail. */
  search(
    test: Named,
    episode: Episode,
  ): Promise<{
    readonly explored: Explored;
    /** For a variation without a suspect: the seed of the episode with the most kinds of effect. */
    readonly mostEffectKinds?: number | undefined;
    readonly found?: Found;
  }>;
  /**
   * Continues the episode's `actions` from their lead, until a continuation seems to fail. `wanted`
   * is their number for a module; a program whose steps cost more gets fewer.
   */
  pursue(
    test: Named,
    episode: Episode,
    wanted: number,
  ): Promise<{ readonly continuations: number; readonly found?: Found | undefined }>;
  /** As `LoopCluster.activity`, for the latest search. */
  activity(): string | undefined;
  quickRunner(test: Named, episode: Episode): QuickRunner;
}

export interface StepLoop {
  /** Whether the program is a module, which the simulated runtime can run on every platform. */
  readonly isModule: boolean;
  /** Whether messages must be neither reordered nor duplicated. */
  readonly needsFifo: boolean;
  /** Whether the glue preempts goroutines, as the simulator option `goroutines` asks. */
  readonly canStall: boolean;
  /** Defined if the program has its own clients. */
  readonly clientNetwork: ClientNetwork | undefined;
  /** The workloads that an episode can run on these nodes. */
  readonly workloads: readonly string[];
  /** As the adapter declares them. */
  readonly operations: readonly string[];
  /** Undefined if the test runs a second build, because a search has one process. */
  explorer(spec: TestSpec, onInputs?: OnInputs): Promise<Explorer | undefined>;
  load(): Promise<(context: LoopContext) => LoopCluster>;
}
