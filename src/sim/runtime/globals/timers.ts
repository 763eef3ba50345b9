/** Virtual timers: the globals, `node:timers`, `node:timers/promises` and `AbortSignal.timeout`. */

import { AsyncResource } from 'node:async_hooks';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { promisify } from 'node:util';
import { isSignalDelay, isWait } from '../../../../sdk/typescript/runtime/arguments.ts';
import type { Phase } from '../kernel/backlog.ts';
import type { VirtualProcess } from '../kernel/process.ts';
import { current, perProcess, virtualize } from '../kernel/running.ts';

type Callback = (...args: unknown[]) => void;

const stateOf = perProcess(() => ({
  active: new Set<Timer>(),
  byId: new Map<number, Timer>(),
  lastId: 0,
  /** The length of the chain of immediates that led to the running one. */
  depth: 0,
}));

/** Covers rounding, so that a clock never shows less than the delay of a timer that has fired. */
const slackNs = 1000;

/**
 * Immediates take time, or a loop of them would stop the clock. A long chain is a polling loop and
 * takes larger steps.
 */
const immediateMs = (depth: number): number => (depth < 1000 ? 0.001 : 0.5);

export class Timer {
  readonly #process = current();
  readonly #context = new AsyncResource('SimulatedTimer');
  #ms: number;
  readonly #repeats: boolean;
  readonly #phase: Phase;
  #callback: (() => void) | undefined;
  #deadlineMs = 0;
  #dueNs = 0;
  #queuedNs = Number.POSITIVE_INFINITY;
  /** Its order among timers that are due at the same time. */
  #place = 0;
  #isActive = false;
  #hasRef = true;
  #id: number | undefined;

  constructor(callback: () => void, ms: number, repeats = false, phase: Phase = 'timers') {
    this.#phase = phase;
    this.#callback = callback;
    this.#ms = ms;
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    return this.restart(this.#ms);
  }

  /** Restarts the timer with another delay; undefined stops it. */
  restart(ms: number | undefined): this {
    if (this.#callback === undefined) return this;
    if (ms === undefined) return this.#set(false, this.#hasRef);
    this.#deadlineMs = this.#process.machine.monotonicMs(this.#process.nowNs()) + ms;
    this.#ms = ms;
    this.#set(true, this.#hasRef);
    this.schedule();
    return this;
  }

  /**
   * Sets the due time by the clock's present rate. A timer that is only put off stays in the queue
   * once.
   */
  schedule(): void {
    const { machine, simulation } = this.#process;
    const nowNs = this.#process.nowNs();
    const leftMs = (this.#deadlineMs - machine.monotonicMs(nowNs)) / machine.clock.rate;
    this.#dueNs = nowNs + Math.max(0, Math.round(leftMs * 1e6)) + slackNs;
    this.#place = simulation.timeline.place();
    if (this.#dueNs < this.#queuedNs) this.#queue();
  }

  #queue(): void {
    const { timeline } = this.#process.simulation;
    const ns = this.#dueNs;
    this.#queuedNs = ns;
    const fire = (): void => {
      if (ns !== this.#queuedNs) return;
      this.#queuedNs = Number.POSITIVE_INFINITY;
      if (!this.#isActive) return;
      if (this.#dueNs > ns) this.#queue();
      else this.#process.enter(() => this.#expire(ns), this.#phase);
    };
    if (!this.#process.isDead) timeline.pushAt(ns, { fire }, this.#place);
  }

  /** A paused process may have cleared or restarted the timer since it became due. */
  #expire(ns: number): void {
    const callback = this.#callback;
    if (!this.#isActive || this.#dueNs !== ns || callback === undefined) return;
    if (this.#repeats) this.refresh();
    else this.#set(false, this.#hasRef);
    this.#context.runInAsyncScope(callback, this);
  }

  close(): this {
    this.#callback = undefined;
    if (this.#id !== undefined) stateOf(this.#process).byId.delete(this.#id);
    return this.#set(false, this.#hasRef);
  }

  ref(): this {
    return this.#set(this.#isActive, true);
  }

  unref(): this {
    return this.#set(this.#isActive, false);
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    const state = stateOf(this.#process);
    this.#id ??= ++state.lastId;
    state.byId.set(this.#id, this);
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #set(isActive: boolean, hasRef: boolean): this {
    this.#process.handles += Number(isActive && hasRef) - Number(this.#isActive && this.#hasRef);
    if (isActive !== this.#isActive)
      stateOf(this.#process).active[isActive ? 'add' : 'delete'](this);
    this.#isActive = isActive;
    this.#hasRef = hasRef;
    return this;
  }
}

/** Call after the rate of the machine's clock has changed. */
export function rescheduleTimers(process: VirtualProcess): void {
  for (const timer of stateOf(process).active) timer.schedule();
}

function bound(callback: unknown, args: readonly unknown[]): () => void {
  if (typeof callback !== 'function') {
    const error = new TypeError('The "callback" argument must be of type function');
    throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
  }
  return function call(this: unknown) {
    Reflect.apply(callback, this, args);
  };
}

/** As in Node, a delay out of range is 1 ms. */
function delayOf(given: unknown): number {
  const ms = Number(given);
  return ms >= 1 && ms < 2 ** 31 ? Math.trunc(ms) : 1;
}

const timeout = (callback: Callback, ms?: unknown, ...args: unknown[]): Timer =>
  new Timer(bound(callback, args), delayOf(ms));

const interval = (callback: Callback, ms?: unknown, ...args: unknown[]): Timer =>
  new Timer(bound(callback, args), delayOf(ms), true);

function immediate(callback: Callback, ...args: unknown[]): Timer {
  const call = bound(callback, args);
  const state = stateOf();
  const depth = state.depth + 1;
  const run = (): void => {
    state.depth = depth;
    call();
    // After the promise callbacks, which may continue the chain.
    current().at(0, () => {
      state.depth = 0;
    });
  };
  return new Timer(run, immediateMs(depth), false, 'check');
}

function clear(timer: unknown): void {
  if (timer instanceof Timer) timer.close();
  else if (typeof timer !== 'object') stateOf().byId.get(Number(timer))?.close();
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

class AbortError extends Error {
  override readonly name = 'AbortError';
  readonly code = 'ABORT_ERR';
}

function wait<T>(start: (done: () => void) => Timer, value: T, options: WaitOptions): Promise<T> {
  const { signal, ref = true } = options;
  return new Promise((resolve, reject) => {
    const fail = (): void =>
      reject(new AbortError('The operation was aborted', { cause: signal?.reason }));
    if (signal?.aborted) return fail();
    const abort = (): void => {
      timer.close();
      fail();
    };
    const timer = start(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    if (!ref) timer.unref();
    signal?.addEventListener('abort', abort, { once: true });
  });
}

const sleep = <T>(ms?: number, value?: T, options: WaitOptions = {}) =>
  wait((done) => timeout(done, ms), value, options);

const nextTurn = <T>(value?: T, options: WaitOptions = {}) => wait(immediate, value, options);

async function* ticks<T>(ms?: number, value?: T, options: WaitOptions = {}) {
  const period = delayOf(ms);
  for (let dueMs = performance.now() + period; ; dueMs += period) {
    yield await sleep(Math.round(dueMs - performance.now()), value, options);
  }
}

/**
 * Shared, because most of these signals expire unobserved, and capturing a stack for each is slow.
 */
const timeoutErrorOf = perProcess(
  () => new DOMException('The operation was aborted due to timeout', 'TimeoutError'),
);

function timeoutSignal(ms: number): AbortSignal {
  const controller = new AbortController();
  timeout(() => controller.abort(timeoutErrorOf()), ms).unref();
  return controller.signal;
}

/** Must run before `node:http` is loaded, which keeps the timer functions that it finds. */
export function installTimers(): void {
  const functions = {
    setTimeout: timeout,
    setInterval: interval,
    setImmediate: immediate,
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  for (const [name, virtual] of Object.entries(functions)) {
    virtualize(timers, name, virtual);
    Reflect.set(globalThis, name, Reflect.get(timers, name));
  }
  virtualize(promises, 'setTimeout', sleep, (ms, _, options) => isWait(ms, options));
  virtualize(promises, 'setImmediate', nextTurn, (_, options) => isWait(0, options));
  virtualize(promises, 'setInterval', ticks, (ms, _, options) => isWait(ms, options));
  const waitFor = (ms: number, options?: WaitOptions) => sleep(ms, undefined, options);
  virtualize(promises.scheduler, 'wait', waitFor, isWait);
  virtualize(promises.scheduler, 'yield', () => nextTurn());
  Reflect.set(timers.setTimeout, promisify.custom, promises.setTimeout);
  Reflect.set(timers.setImmediate, promisify.custom, promises.setImmediate);
  virtualize(AbortSignal, 'timeout', timeoutSignal, isSignalDelay);
}
