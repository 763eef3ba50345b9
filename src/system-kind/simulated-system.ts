/** What the harness passes to a simulated cluster of a user's program, and what it gets back. */

import type { LogEvent } from '#checkers/invariants/log-event';
import type { SourceStep } from '#reports/source/types';
import type { NodeThreads } from '#reports/threads/types';
import type { NodeEnd } from '../sim/process.ts';
import type { Simulation } from '../sim/runtime/kernel/simulation.ts';
import type { ProgramNode } from '../sim/runtime/node.ts';
import type { Inferred } from './messages/inferred.ts';
import type { MessageSink } from './messages/message.ts';
import type { RunningSystem, StartContext } from './system.ts';

export interface SimulatedContext
  extends Pick<StartContext<unknown>, 'nodes' | 'seed' | 'options' | 'signal'> {
  /** See `TestSpec`. */
  readonly startCrash?: number | undefined;
  readonly inferred?: Inferred | undefined;
  readonly onStartCrash?: (node: string, call: string) => void;
  /** See `ProgramJob`. */
  readonly shortStepsFromNs?: number | undefined;
  readonly simulation: Simulation;
  readonly spares: readonly string[] | undefined;
  readonly workload: StartContext<unknown>['workload'] | undefined;
  /** The pause of an adapter's clients after every node has refused a request. */
  readonly retryPauseMs?: number | undefined;
  /** See the simulator option of that name. */
  readonly maxPollMs?: number | undefined;
  /** For an adapter with `go`: its server, built for simulation. */
  readonly goModule?: string | undefined;
  /** The same, built natively because it does not compile for WebAssembly. */
  readonly executable?: string | undefined;
  /** Writes a line to the user's terminal. Undefined in runs without a run folder. */
  readonly print: ((what: string, text: string) => void) | undefined;
  /** Whether `events.leader` replaces `leads` in finding the leader. */
  readonly followsEvents: boolean;
  readonly skipsLeftoverCheck?: boolean | undefined;
  /** It must not start timers or I/O: it may run in an event of a node. */
  readonly onEvent?: (event: LogEvent) => void;
  /** For a program that need not log what it does: gets its effects and message types, in words. */
  readonly onActivity?: ((node: string, what: string) => void) | undefined;
  /** Decodes the traffic between the nodes' sockets. The result tells why some was not decoded. */
  readonly watchMessages?: ((sink: MessageSink) => () => readonly string[]) | undefined;
  /**
   * Called once the cluster serves, before it has clients. A branch may begin there, so the result
   * replaces those fields.
   */
  readonly onServing?: () => Pick<SimulatedContext, 'workload' | 'retryPauseMs'>;
  /** Called when a node exits by itself. */
  readonly onEnd: (end: NodeEnd) => void;
  /** A response made no sense, unlike earlier ones. Returns whether the history records that. */
  readonly onSuspectResponse?: ((what: string) => boolean) | undefined;
}

/** Identifies the build of a Go server. A seed repeats its run only on the same one. */
export interface ModuleBuild {
  /** Of the module's contents. */
  readonly hash: string;
  /** Such as `go1.26.8`. */
  readonly toolchain: string;
  /** Of the Go module, as resolved; undefined for a local package. */
  readonly version?: string | undefined;
}

/**
 * What native programs have taken from the real machine. A seed repeats its run only on the same
 * inputs.
 */
export interface HostInputs {
  /** The hashes of the files that they executed, mapped or read, by absolute path. */
  readonly files: Readonly<Record<string, string>>;
  /** As they see it. Libraries choose their code by it. */
  readonly cpu: { readonly model: string; readonly features: string };
}

/** Names the machine and the log of the one process that all stepped nodes share. */
export const steppedMachine = 'program';

export type SimulatedNode = Readonly<
  Pick<
    ProgramNode,
    'id' | 'machine' | 'disk' | 'log' | 'process' | 'isDown' | 'isResponsive' | 'end'
  >
>;

export interface SimulatedSystem extends Omit<RunningSystem, 'proxy'> {
  /** Of traced stepped nodes, on the clock of the simulation. */
  readonly sourceSteps?: readonly SourceStep[] | undefined;
  /** Of nodes that report their stacks themselves. */
  threads?(): readonly NodeThreads[];
  /** Counts the stalls of async nodes outside `main.go` and the state machine. */
  stalls?(): number;
  /** What a process of several nodes has printed, where the node is unknown. */
  sharedLog?(): SimulatedNode['log'] | undefined;
  readonly nodes: readonly SimulatedNode[];
  /** Ends the network's background loss, duplication and reordering. */
  calm?(): void;
  readonly build?: ModuleBuild;
  /** Between nodes. */
  traffic(): { readonly messages: number; readonly bytes: number };
  /** Call it once, after the run. Their times are on the simulation's timeline. */
  protocolEvents(): Iterable<LogEvent>;
  /** Requests a node's status, which records a change of its role. Never rejects. */
  readonly leads?: (node: string) => Promise<boolean>;
  /**
   * Writes its own files of a run folder, after the run. Time 0 of the history is `originNs` on the
   * simulation's timeline.
   */
  writeFiles(folder: string, originNs: number): void;
}
