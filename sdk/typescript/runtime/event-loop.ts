/** Runs the tasks and timers of one incarnation of an async node, on that node's clock. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { emit, type IO, type Unsupported } from '../io.ts';
import { entropyOf } from './entropy.ts';
import type { Timer, Timing } from './timer.ts';

/** The loop of the node whose code is running. */
export const current = new AsyncLocalStorage<EventLoop>();

const [realImmediate, realTimeout] = [setImmediate, setTimeout];
const epochMs = 1_700_000_000_000;
/** Timers that are later than this fire only once, as after a pause of a real process. */
const catchUpMs = 200;
/**
 * A longer chain of immediates is a polling loop, which must let time pass. A node that has polled
 * once gets the lower limit, which saves CPU time.
 */
const chainLimits = { first: 10_000, later: 100 };
const pollsPerMs = 4;
/**
 * The simulated runtime slows down long chains of real immediates, so a timeout interrupts them.
 */
const realChainMax = 500;
/** A task that reads the clock this often is waiting for it, but time passes only between tasks. */
const clockReadsMax = 500_000;
const libraryFrame =
  /^ +at (?!.*(?:sdk\/typescript\/(?:runtime\/|async-node\.)|[ (]node:)).*:\d.*/m;

type Task = () => unknown;

/** After a crash, nothing refers to the loop or to its timers. */
export class EventLoop {
  readonly timers = new Map<number, Timer>();
  lastTimer = 0;
  /** The monotonic clock. */
  uptimeMs = 0;
  /** The wall clock at the node's start. */
  readonly originMs: number;
  readonly entropy: () => number;
  readonly #io: IO;
  /** The uptime that corresponds to `now`. */
  #targetMs = 0;
  #lastNow: number;
  /** The time of the outstanding `timer` effect. */
  #wakeAt = Infinity;
  #depth = 0;
  #chainLimit = chainLimits.first;
  #clockReads = 0;
  #failure: { readonly error: unknown } | undefined;
  #isUnsupported = false;

  constructor(io: IO, seed: number) {
    this.entropy = entropyOf(seed, io.name, io.now);
    this.#io = io;
    this.#lastNow = io.now;
    this.originMs = epochMs + io.now;
  }

  /**
   * Returns the monotonic clock to the library. `call` is the function that it has called. In a
   * busy wait the clock races, so that the step ends and reports this limit. An endless loop that
   * merely reads the clock never ends its step, and so fails.
   */
  readUptime(call: string): number {
    if (++this.#clockReads === clockReadsMax) this.#report('call', `${call} in a busy wait`);
    return this.uptimeMs + Math.max(0, this.#clockReads - clockReadsMax);
  }

  readDate(): number {
    return epochMs + this.#lastNow - (this.#targetMs - this.readUptime('Date.now'));
  }

  nextImmediate(): Timing {
    const depth = this.#depth + 1;
    const isPolling = depth > this.#chainLimit;
    if (isPolling) this.#chainLimit = chainLimits.later;
    return { depth, delayMs: isPolling && depth % pollsPerMs === 0 ? 1 : 0 };
  }

  /** Advances to the node's clock, starts the task, and waits until the node is idle. */
  async step(task?: Task): Promise<void> {
    // The fault `clock` may set `now` back.
    this.#targetMs += Math.max(0, this.#io.now - this.#lastNow);
    this.#lastNow = this.#io.now;
    this.uptimeMs = Math.max(this.uptimeMs, this.#targetMs - catchUpMs);
    await this.#fireTimers();
    this.uptimeMs = Math.max(this.uptimeMs, this.#targetMs);
    if (task === undefined) return;
    this.#start(task, 0);
    await this.#settle(realImmediate);
    await this.#fireTimers();
  }

  wake(): Promise<void> {
    this.#wakeAt = Infinity;
    return this.step();
  }

  /** The last step of a batch. It asks Dissent to wake the node at its next timer. */
  async flush(task?: Task): Promise<void> {
    await this.step(task);
    const at = Math.ceil(this.#lastNow + (this.#nextTimer()?.dueMs ?? Infinity) - this.#targetMs);
    if (at >= this.#wakeAt) return;
    this.#wakeAt = at;
    emit(this.#io, { node: this.#io.name, type: 'timer', at });
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Ends the test without a verdict, even if the library catches the error. */
  refuse(what: Unsupported, call: string): never {
    throw this.#report(what, call);
  }

  #report(what: Unsupported, call: string): Error {
    const error = new Error(`an async node cannot call ${call}`);
    const [place = ''] = libraryFrame.exec(String(error.stack)) ?? [];
    if (!this.#isUnsupported) this.#io.unsupported(what, `${call} ${place.trim()}`);
    this.#isUnsupported = true;
    return error;
  }

  #nextTimer(): Timer | undefined {
    let next: Timer | undefined;
    for (const timer of this.timers.values()) if (!next || timer.dueMs < next.dueMs) next = timer;
    return next;
  }

  async #fireTimers(): Promise<void> {
    for (let fired = 1; ; fired += 1) {
      const timer = this.#nextTimer();
      if (timer === undefined || timer.dueMs >= this.#targetMs + 1) return;
      this.uptimeMs = Math.max(this.uptimeMs, timer.dueMs);
      const { depth = 0 } = timer.timing;
      // Outside a promise callback, the timer's own ticks precede its promises, as in Node.
      process.nextTick(() => this.#start(() => timer.fire(), depth));
      await this.#settle(Math.max(depth, fired) % realChainMax === 0 ? realTimeout : realImmediate);
    }
  }

  #start(task: Task, depth: number): void {
    this.#depth = depth;
    if (!this.#isUnsupported) this.#clockReads = 0;
    current.run(this, async () => task()).catch((error: unknown) => this.fail(error));
  }

  /** Waits until all promise callbacks have run, and unhandled rejections have been reported. */
  async #settle(defer: (done: () => void) => unknown): Promise<void> {
    await new Promise<void>((resolve) => defer(resolve));
    if (this.#failure && !this.#isUnsupported) throw this.#failure.error;
  }
}

export function onUnhandledRejection(error: unknown): void {
  const loop = current.getStore();
  if (loop === undefined) throw error;
  loop.fail(error);
}
