/**
 * A native program with all its descendants, as one simulated process. In each of its events, they
 * run until all their threads wait.
 */

import { limit } from '#packages/syscall-shim/protocol';
import { Deadline } from '../../timeline.ts';
import type { VirtualProcess } from '../kernel/process.ts';
import { running } from '../kernel/running.ts';
import { reportDeadlock } from './diagnostics/reports.ts';
import type { Guest } from './guest.ts';
import { discard } from './processes/lifecycle.ts';
import { type ProcessTable, processTableOf } from './processes/table.ts';
import type { IntervalTimer } from './processes/timers.ts';
import type { Task } from './task.ts';
import type { Thread } from './thread.ts';

/** Serves the request that begins at this word of `requests`. */
type Serve = (thread: Thread, at: number) => void;

/** Covers rounding, so that the clock has reached a deadline when that fires. */
const roundingNs = 1000;

export class ProcessTree {
  readonly process: VirtualProcess;
  readonly table: ProcessTable;
  readonly serve: Serve;
  /** The threads that are blocked in a call of the simulator, oldest first. */
  readonly waiting: Thread[] = [];
  readonly armedTimers = new Set<IntervalTimer>();
  /** Replaced on every change, so that a loop over it is safe. */
  guests: readonly Guest[] = [];
  /** Its exit ends all others. */
  root: Task | undefined;
  /** Also after SIGTERM, when its other processes would otherwise get time to exit. */
  endsWithRoot = false;
  /** The machine's monotonic clock in this event. */
  nowNs = 0;
  /** The latest reading of any program, which may be slightly ahead. */
  clockNs = 0;
  /** From the monotonic clock to the time since the simulation's epoch. */
  wallOffsetNs = 0;
  /** Counts whatever could end a wait. */
  changes = 0;
  readonly #deadline: Deadline;
  #isRunning = false;
  #hasChanged = false;

  constructor(process: VirtualProcess, serve: Serve) {
    this.process = process;
    this.table = processTableOf(process.machine);
    this.serve = serve;
    const run = (): void => this.run();
    this.#deadline = new Deadline(process.simulation.timeline, () => {
      process.enter(run, 'timers');
      return false;
    });
    process.resources.add(this);
    process.machine.clockWatchers.add(this.wake);
  }

  /** Retries the waits, and runs whatever can run. It may be called in an event of any process. */
  readonly wake = (): void => {
    const { process } = this;
    if (process.isDead) return;
    this.changes += 1;
    if (running.process === process && !this.#isRunning) return this.run();
    if (!this.#isRunning && !this.#hasChanged) process.at(process.nowNs(), () => this.run());
    this.#hasChanged = true;
  };

  /** Only in an event of the process. `first` may start or end tasks. */
  run(first?: () => void): void {
    const { process } = this;
    this.#isRunning = true;
    this.changes += 1;
    try {
      this.#readClocks();
      first?.();
      if (this.armedTimers.size > 0) for (const timer of this.armedTimers) timer.fireIfDue();
      do {
        this.#hasChanged = false;
        this.#step();
      } while (this.#hasChanged && !process.isDead);
      if (!process.isDead) this.#sleep();
    } catch (error) {
      process.simulation.abort(error);
      process.kill();
    }
    this.#isRunning = false;
  }

  #readClocks(): void {
    const { machine } = this.process;
    this.nowNs = machine.sinceBootNs(this.process.nowNs());
    this.clockNs = Math.max(this.clockNs, this.nowNs);
    const jumpNs = machine.wallNsAt(0) - this.wallOffsetNs;
    if (jumpNs === 0) return;
    this.wallOffsetNs += jumpNs;
    for (const guest of this.guests) guest.idleUntilNs = 0;
    for (const timer of this.armedTimers) timer.followJump(jumpNs);
  }

  #step(): void {
    const { waiting } = this;
    for (let i = 0; i < waiting.length;) {
      const thread = waiting[i] as Thread;
      if (thread.triedAt === this.changes || !thread.retry()) i += 1;
    }
    for (const guest of this.guests) {
      if (guest.idleUntilNs > this.nowNs) continue;
      guest.roundTrip();
      this.#hasChanged = true;
    }
  }

  #sleep(): void {
    let nextNs: number = limit.never;
    for (const guest of this.guests) nextNs = Math.min(nextNs, guest.idleUntilNs);
    for (const thread of this.waiting)
      nextNs = Math.min(nextNs, thread.deadlineNs + thread.slackNs);
    if (this.armedTimers.size > 0)
      for (const timer of this.armedTimers) nextNs = Math.min(nextNs, timer.dueNs);
    if (nextNs === limit.never) {
      this.#deadline.clear();
      return reportDeadlock(this);
    }
    // A change of the clock's rate wakes the tree, which then sets this again.
    const { process } = this;
    const delayNs = Math.max(0, nextNs - this.nowNs) / process.machine.clock.rate;
    this.#deadline.set(process.nowNs() + delayNs + roundingNs);
  }

  close(): void {
    this.process.machine.clockWatchers.delete(this.wake);
    this.#deadline.clear();
    for (const task of this.table.tasks.values()) if (task.tree === this) discard(task);
    for (const guest of this.guests) guest.close();
    this.root = undefined;
  }
}
