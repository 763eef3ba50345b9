/** The state of one simulated run: timeline, machines, network, trace hash and event log. */

import { crc32 } from 'node:zlib';
import type { AssertionLog } from '#checkers/assertions';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import { mixName } from '../../mix.ts';
import type { Environment } from '../../options.ts';
import { SimTimeline } from '../../timeline.ts';
import { TraceHash } from '../../trace-hash.ts';
import { TcpNetwork } from '../net/network.ts';
import type { SimLog } from '../node-log.ts';
import { cannotSimulate } from './escapes.ts';
import { eventLogger, type OnEvent, type RecordEvent } from './event-logger.ts';
import { Machine } from './machine.ts';
import { VirtualProcess } from './process.ts';
import { running } from './running.ts';
import { setStartDate } from './start-date.ts';
import { leaveSimulation, turnsOf } from './turns.ts';
import type { UnsupportedCall } from './unsupported-call.ts';
import { WorkMeter } from './work.ts';

export interface SimulationOptions {
  readonly seed: number;
  readonly environment: Environment;
  /** Whether a power loss leaves connections half-open. Default: true. */
  readonly halfOpen?: boolean | undefined;
  readonly diskProfile?: DiskProfile | undefined;
  /** Receives output, messages and process changes. Has no effect on the run. */
  readonly onEvent?: OnEvent | undefined;
  /** A directory to which long logs and event lists move. Has no effect on the run. */
  readonly spool?: string | undefined;
}

/** Something that a node did, on which a fault can be triggered. */
export interface NodeEvent {
  readonly node: string;
  readonly source: 'log' | 'disk' | 'assertion' | 'event' | 'message';
  /**
   * The line, the name of the disk operation or protocol event, the message of the assertion, or
   * `new` for a message.
   */
  readonly text: string;
}

/** JavaScript cannot be interrupted, so a second run fails the step at which the first looped. */
export interface BusyLoop {
  readonly step: number;
  readonly reason: string;
}

/** The name under which the harness and its clients appear in event logs. */
export const harnessName = 'client';

const eventsPerSecondMax = 2_000_000;

export class Simulation {
  readonly timeline: SimTimeline = new SimTimeline(turnsOf(() => this.harness));
  readonly hash = new TraceHash();
  readonly work = new WorkMeter();
  environment: Environment;
  /** The latest time to which a blocking call has taken a process ahead of the timeline. */
  reachedNs = 0;
  readonly halfOpen: boolean;
  readonly network: TcpNetwork;
  /** Runs the adapter, the workload and the faults. */
  readonly harness: VirtualProcess;
  /** Undefined when no event log is kept. For a message, call the result when it is delivered. */
  readonly record: RecordEvent | undefined;
  readonly spool: string | undefined;
  /** Overrides the environment of every node. Set it before they start. */
  nodeEnv: Readonly<Record<string, string>> | undefined;
  busyLoop: BusyLoop | undefined;
  readonly assertions: AssertionLog = new Map();
  /** Called in an event of the node. Set it before the nodes start. */
  onNodeEvent: ((event: NodeEvent) => void) | undefined;
  /**
   * Called in an event of a native node when one of its threads panics, unless a disk fault may be
   * the cause.
   */
  onPanic: (() => void) | undefined;
  /** Called in an event of the process. Has no effect on the run. */
  onUnsupportedCall: ((process: VirtualProcess, call: UnsupportedCall) => void) | undefined;
  /** Called in an event of the sender of a message. */
  onSend: ((route: { readonly from: string; readonly to: string }) => void) | undefined;
  /** No goroutine begins to stall from this time on. */
  stallsUntilNs = Number.POSITIVE_INFINITY;
  lineDelays = 0;
  /** Whether a program has opened a file of the real machine, other than its modules. */
  hasOpenedRealFile = false;
  /**
   * The files of the real machine that native programs have executed, mapped or read, by absolute
   * path.
   */
  readonly hostFiles = new Set<string>();
  /** Without that of the harness. */
  readonly machines: Machine[] = [];
  /** Of the nodes that have started, even if their cluster has not. */
  readonly logs = new Map<string, SimLog>();
  /** The machines on which a native program has been launched. */
  readonly nativeMachines = new Set<Machine>();
  /** Receives each notice once. Has no effect on the run. */
  onNotice: ((text: string) => void) | undefined;
  /** Releases native objects that would otherwise keep the whole run in memory. */
  readonly cleanups = new Set<() => void>();
  readonly #notices = new Set<string>();
  readonly #seed: number;
  readonly #diskProfile: DiskProfile | undefined;
  readonly #processes: VirtualProcess[] = [];
  readonly #failure = Promise.withResolvers<never>();
  #reason: { readonly error: unknown } | undefined;
  #isFrozen = false;

  constructor({
    seed,
    environment,
    halfOpen = true,
    diskProfile,
    onEvent,
    spool,
  }: SimulationOptions) {
    this.spool = spool;
    this.#seed = seed;
    this.#diskProfile = diskProfile;
    this.environment = environment;
    setStartDate(environment.startDate);
    this.halfOpen = halfOpen;
    this.record = onEvent && eventLogger(this.timeline, onEvent);
    this.network = new TcpNetwork(this, mixName(seed, 'network'));
    this.harness = this.spawn(new Machine(harnessName, '127.0.0.1', mixName(seed, harnessName)));
    this.harness.account = this.work.account('the harness and its clients');
    this.harness.handles = Number.POSITIVE_INFINITY;
    this.harness.onExit = ({ code, error }) =>
      this.abort(error ?? new Error(`the adapter called process.exit(${code})`));
    this.#failure.promise.catch(() => undefined);
    const problem = `cause more than ${eventsPerSecondMax} events in one virtual second, probably in an endless exchange`;
    const reached = (): void => this.abort(cannotSimulate('the nodes', problem));
    this.timeline.limitEvents({ count: eventsPerSecondMax, withinNs: 1e9, reached });
  }

  /** From now on, random choices follow this seed, and delays and thread switches these options. */
  reseed(seed: number, environment: Environment): void {
    this.timeline.course = mixName(seed, 'course') | 0;
    this.environment = environment;
  }

  addMachine(name: string): Machine {
    const key = mixName(this.#seed, `node/${name}`);
    const machine = new Machine(
      name,
      `127.0.1.${this.machines.length + 1}`,
      key,
      this.#diskProfile,
    );
    machine.limitBandwidth(this.environment);
    this.machines.push(machine);
    this.network.attach(machine);
    return machine;
  }

  spawn(machine: Machine, isAuxiliary = false): VirtualProcess {
    const process = new VirtualProcess(this, machine, isAuxiliary);
    this.#processes.push(process);
    return process;
  }

  /** Adds an observable action to the trace hash, and counts it as a step. */
  note(key: number, content: string | Uint8Array): void {
    this.hash.number(this.timeline.nowNs());
    this.hash.number(key);
    this.hash.number(crc32(content));
    const { process } = running;
    if (process !== undefined && process !== this.harness) this.work.step(process.account);
  }

  /** Tells the user of a difference from a real process that the program has met. */
  notice(text: string): void {
    if (this.#notices.has(text)) return;
    this.#notices.add(text);
    this.record?.(harnessName, 'process', text);
    this.onNotice?.(text);
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  /** No program runs again, so that the harness can finish however busy they were. */
  freeze(): void {
    this.#isFrozen = true;
  }

  /** Ends the run: `run` rejects with the first such error, whatever the program does about it. */
  abort(error: unknown): void {
    this.#reason ??= { error };
    this.#failure.reject(error);
    this.timeline.touch();
  }

  /** Runs `main` as the harness process until it settles, then ends all processes. */
  async run<T>(main: () => Promise<T>, limitNs: number): Promise<T> {
    const result = Promise.withResolvers<T>();
    this.harness.at(0, () => result.resolve((async () => await main())()));
    const ended = Promise.race([this.#failure.promise, result.promise]);
    const [outcome] = await Promise.allSettled([this.timeline.until(ended, limitNs)]);
    await leaveSimulation();
    for (const process of this.#processes) process.kill();
    for (const cleanup of this.cleanups) cleanup();
    if (this.#reason !== undefined) throw this.#reason.error;
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  }
}
