/** One run of a program on a simulated machine: its events, clocks, randomness and exit. */

import { AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { inspect } from 'node:util';
import { mix } from '../../mix.ts';
import { Backlog, type Phase } from './backlog.ts';
import { type Effect, ProvisionalEffects } from './effects.ts';
import type { Machine } from './machine.ts';
import { running } from './running.ts';
import type { Simulation } from './simulation.ts';
import { epochMs } from './start-date.ts';
import { skipTurn } from './turns.ts';
import type { WorkAccount } from './work.ts';

/** Thrown through the program's stack when its process has ended. */
export const exited = Symbol('the process has exited');

export interface Exit {
  readonly code: number;
  /** The uncaught error, if that was the cause. */
  readonly error?: unknown;
}

/** Something that the kernel closes when its process ends. */
export interface Resource {
  close(): void;
}

/**
 * A loop that polls the clock must end: beyond this many reads in one event, each read takes time.
 */
const freeClockReads = 100;
const clockReadNs = 10_000;

/**
 * After a blocking call the loop continues this much later, so that an immediate that was set after
 * the call is due too.
 */
const unblockNs = 3000;

const sigterm = 15;

/** An error that is only its message. */
export const failure = (message: string): Error =>
  Object.assign(new Error(message), { name: '', stack: '' });

export class VirtualProcess {
  readonly simulation: Simulation;
  readonly machine: Machine;
  /** 32 bits derived from the seed, the machine and the number of this start. */
  readonly key: number;
  /** A client program or a one-off command, as opposed to a node or the harness. */
  readonly isAuxiliary: boolean;
  /** Becomes the program's `process` object. */
  readonly emitter: EventEmitter = new EventEmitter();
  readonly resources = new Set<Resource>();
  /** See `perProcess`. */
  readonly locals = new Map<unknown, unknown>();
  /** Where its work is counted. */
  account: WorkAccount;
  /** Referenced timers, sockets and requests. The process exits when none is left. */
  handles = 0;
  isDead = false;
  /** Whether it has exited by itself, with a code other than 0. */
  hasFailed = false;
  /** Whether it has been sent SIGTERM. */
  isStopping = false;
  /** Delivers SIGTERM, in an event of the process. False if the default action applies. */
  onSigterm: () => boolean = () => this.emitter.emit('SIGTERM', 'SIGTERM', sigterm);
  cwd = '/';
  /** Otherwise stdout is a channel to the harness, and only stderr is the log. */
  logsToStdout = false;
  /** Whether many clock reads in one event block the process. */
  mayPollClock = true;
  /** A native program's events settle none, so the next event can follow at once. */
  settlesPromises = true;
  /** Whether a busy loop is its own bug. A server's may wait for time to pass. */
  failsInBusyLoop = false;
  /** Whether its glue applies the option `goroutines`, which the runtime then must not. */
  stallsItself = false;
  /** Called when the process exits, not when it is killed. */
  onExit: (exit: Exit) => void = () => undefined;
  onOutput: (stream: 'stdout' | 'stderr', text: string) => void;
  /** For a process of several nodes. Otherwise its assertions are those of its machine. */
  onAssertionLine: ((line: string) => void) | undefined;
  readonly #startNs: number;
  readonly #backlog = new Backlog();
  readonly #effects: ProvisionalEffects;
  #isPaused = false;
  #isDraining = false;
  #lastMonotonicNs = 0;
  #busyUntilNs = 0;
  #clockReads = 0;
  #isExiting = false;

  constructor(simulation: Simulation, machine: Machine, isAuxiliary = false) {
    this.simulation = simulation;
    this.machine = machine;
    this.isAuxiliary = isAuxiliary;
    this.account = simulation.work.account(machine.name);
    if (!isAuxiliary) machine.starts += 1;
    this.key = isAuxiliary ? this.bits('auxiliary') : mix(machine.key, machine.starts);
    this.#startNs = machine.sinceBootNs(simulation.timeline.nowNs());
    this.#effects = new ProvisionalEffects(simulation.timeline);
    const caller = () => (running.process?.machine === machine ? running.process : this);
    machine.volume.onChange = (undo) => caller().effect({ undo });
    machine.volume.nowMs = () => caller().nowNs() / 1e6;
    this.onOutput = (stream, text) => simulation.record?.(machine.name, stream, text);
  }

  /** True time. Ahead of the timeline while a blocking call is in progress. */
  nowNs(): number {
    return Math.max(this.simulation.timeline.nowNs(), this.#busyUntilNs);
  }

  /** Blocks the process, as a synchronous system call does. */
  block(ns: number): void {
    this.#busyUntilNs = this.nowNs() + Math.ceil(ns);
    this.simulation.reachedNs = Math.max(this.simulation.reachedNs, this.#busyUntilNs);
  }

  /**
   * Registers something that others can observe. After a blocking call it is provisional until that
   * call has returned.
   */
  effect(effect: Effect): void {
    this.#effects.add(this.nowNs(), effect);
  }

  /**
   * The monotonic clock, since the machine booted. As on Linux, no two readings of a program are
   * equal.
   */
  monotonicNs(): number {
    const leastNs = this === this.simulation.harness ? 0 : this.#lastMonotonicNs + 1;
    this.#lastMonotonicNs = Math.max(leastNs, this.machine.sinceBootNs(this.#readClock()));
    return this.#lastMonotonicNs;
  }

  /** The monotonic clock, in ms since the process started. */
  uptimeMs(): number {
    return (this.monotonicNs() - this.#startNs) / 1e6;
  }

  /** Strictly increasing, unless the clock is set back. */
  wallNs(): bigint {
    return BigInt(epochMs) * 1_000_000n + BigInt(this.machine.wallNsAt(this.monotonicNs()));
  }

  wallMs(): number {
    this.machine.clockReads.wall += 1;
    return epochMs + Math.floor(this.machine.clock.nowMs(this.#readClock()));
  }

  /** 32 random bits. */
  bits(purpose: string): number {
    return this.machine.drawsFor(purpose).next(this.simulation.timeline);
  }

  /**
   * Runs an event of this process. Only for callbacks of the timeline, and at most once in each.
   */
  enter(run: () => void, phase: Phase = 'poll'): void {
    if (this.isDead) return;
    if (this.#isPaused || this.#isBlocked() || this.#backlog.size > 0) {
      this.#backlog.add(run, phase);
      return this.#drain();
    }
    this.#backlog.phase = phase;
    this.#run(run);
  }

  #isBlocked(): boolean {
    return this.#busyUntilNs > this.simulation.timeline.nowNs();
  }

  /** Schedules the next event of the backlog. */
  #drain(): void {
    if (this.#isDraining || this.#isPaused || this.#backlog.size === 0) return;
    this.#isDraining = true;
    const fire = (): void => {
      this.#isDraining = false;
      if (this.isDead || this.#isPaused) return;
      const run = this.#isBlocked() ? undefined : this.#backlog.take();
      if (run !== undefined) this.#run(run);
      this.#drain();
    };
    this.simulation.timeline.push(this.#isBlocked() ? this.#busyUntilNs + unblockNs : 0, { fire });
  }

  #run(run: () => void): void {
    if (this !== this.simulation.harness) {
      if (this.simulation.isFrozen) return;
      this.simulation.work.step(this.account);
    }
    running.process = this;
    this.#clockReads = 0;
    try {
      const { busyLoop, work } = this.simulation;
      if (this.failsInBusyLoop && busyLoop?.step === work.steps) throw failure(busyLoop.reason);
      run();
    } catch (error) {
      this.fail(error, 'uncaughtException');
    }
    if (this.settlesPromises || !skipTurn(this)) this.simulation.timeline.touch();
  }

  /** Schedules an event at a true time. */
  at(ns: number, run: () => void): void {
    if (!this.isDead) this.simulation.timeline.push(Math.ceil(ns), { fire: () => this.enter(run) });
  }

  /**
   * Completes an asynchronous request after a delay, in the caller's async context. The request
   * keeps the process alive.
   */
  request(ms: number, done: () => void): void {
    const context = new AsyncResource('SimulatedRequest');
    this.handles += 1;
    this.at(this.nowNs() + ms * 1e6, () => {
      this.handles -= 1;
      context.runInAsyncScope(done);
    });
  }

  /** Called once the ticks and promises of an event are drained. */
  afterEvent(): void {
    if (this.handles > 0 || this.isDead) return;
    this.request(0, () => {
      if (this.handles > 0) return;
      this.emitter.emit('beforeExit', this.#exitCode);
      this.request(0, () => this.handles === 0 && this.exit());
    });
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  pause(): void {
    this.#isPaused = true;
    // An idle process is stopped while it polls, and so continues with its expired timers.
    if (!this.#isBlocked() && this.#backlog.size === 0) this.#backlog.phase = 'poll';
  }

  resume(): void {
    this.#isPaused = false;
    this.#drain();
  }

  write(stream: 'stdout' | 'stderr', text: string): void {
    if (!this.isDead) this.effect({ commit: () => this.onOutput(stream, text) });
  }

  /** Handles an uncaught error as Node does. */
  fail(error: unknown, origin: 'uncaughtException' | 'unhandledRejection'): void {
    if (this.isDead || error === exited) return;
    let fatal = error;
    try {
      if (origin === 'unhandledRejection' && this.emitter.emit(origin, error)) return;
      if (this.emitter.emit('uncaughtException', error, origin)) return;
    } catch (thrown) {
      fatal = thrown;
    }
    this.write('stderr', `${inspect(fatal)}\n`);
    this.exit({ code: 1, error: fatal });
  }

  /**
   * Ends the process from within. The caller throws `exited` if the program's code is on the stack.
   */
  exit(exit: Exit = { code: this.#exitCode }): void {
    if (this.isDead) return;
    if (!this.#isExiting) {
      this.#isExiting = true;
      try {
        this.emitter.emit('exit', exit.code);
      } catch {
        // The process ends whatever its listeners do.
      }
      if (this.isDead) return;
    }
    this.hasFailed = exit.code !== 0;
    this.#end();
    this.effect({ commit: () => this.onExit(exit) });
  }

  /** SIGTERM. A paused or blocked process gets it when it continues. */
  terminate(): void {
    this.isStopping = true;
    this.at(this.simulation.timeline.nowNs(), () => {
      if (this.onSigterm()) return;
      // Node emits no `exit` event when a signal ends it.
      this.#isExiting = true;
      this.exit({ code: 128 + sigterm });
    });
  }

  /**
   * SIGKILL: pending events are dropped, and none of the program's code runs again. A blocking call
   * in progress never returns.
   */
  kill(): void {
    this.#effects.rollBack();
    this.#busyUntilNs = 0;
    this.#end();
  }

  #end(): void {
    this.isDead = true;
    for (const resource of this.resources) resource.close();
    this.resources.clear();
  }

  get #exitCode(): number {
    return Number(Reflect.get(this.emitter, 'exitCode') ?? 0);
  }

  #readClock(): number {
    this.#clockReads += 1;
    // The harness runs events without entering them, and must not fall behind its timeline.
    if (
      this.#clockReads > freeClockReads &&
      this.mayPollClock &&
      this !== this.simulation.harness
    ) {
      this.block(clockReadNs);
    }
    return this.nowNs();
  }
}
