/** What `setTimeout`, `setInterval` and `setImmediate` return in a node. */

import { AsyncResource } from 'node:async_hooks';

interface Owner {
  readonly timers: Map<number, Timer>;
  readonly uptimeMs: number;
  lastTimer: number;
}

export interface Timing {
  readonly delayMs: number;
  readonly repeats?: boolean;
  /** For an immediate: its position in a chain of immediates, each of which has set the next. */
  readonly depth?: number;
}

export class Timer {
  dueMs = 0;
  readonly timing: Timing;
  readonly #owner: Owner;
  readonly #id: number;
  readonly #call: () => unknown;
  #isClosed = false;
  #hasRef = true;

  constructor(
    owner: Owner,
    callback: (...args: unknown[]) => unknown,
    args: unknown[],
    timing: Timing,
  ) {
    const context = new AsyncResource('DissentTimer');
    this.timing = timing;
    this.#owner = owner;
    this.#id = ++owner.lastTimer;
    this.#call = () => context.runInAsyncScope(callback, this, ...args);
    this.refresh();
  }

  fire(): void {
    this.#owner.timers.delete(this.#id);
    if (this.timing.repeats) this.refresh();
    this.#call();
  }

  refresh(): this {
    this.dueMs = this.#owner.uptimeMs + this.timing.delayMs;
    if (!this.#isClosed) this.#owner.timers.set(this.#id, this);
    return this;
  }

  close(): this {
    this.#isClosed = true;
    this.#owner.timers.delete(this.#id);
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
