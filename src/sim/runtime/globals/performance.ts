/**
 * The measurement APIs of `performance` and `node:perf_hooks`, on the virtual clock and with
 * entries for each process.
 */

import { createHistogram } from 'node:perf_hooks';
import {
  type Entry,
  queries,
  userTiming,
  userTimingNames,
} from '../../../../sdk/typescript/runtime/user-timing.ts';
import { refuse, refusing } from '../kernel/escapes.ts';
import { current, perProcess, running, virtualize } from '../kernel/running.ts';
import { defineGlobal } from './isolation.ts';
import { Timer } from './timers.ts';

function notify(entry: Entry): void {
  for (const add of stateOf().observers.values()) add(entry);
}

const stateOf = perProcess(() => ({
  timing: userTiming(notify),
  observers: new Map<Observer, (entry: Entry) => void>(),
}));

/** Observes marks and measures. Garbage collections and the other kinds of entry never occur. */
class Observer {
  static readonly supportedEntryTypes = ['mark', 'measure'];
  readonly #callback: (list: object, observer: Observer) => void;
  readonly #types = new Set<string>();
  readonly #records: Entry[] = [];

  constructor(callback: (list: object, observer: Observer) => void) {
    this.#callback = callback;
  }

  observe(options: { entryTypes?: string[]; type?: string; buffered?: boolean }): void {
    const { type = '', entryTypes = [type], buffered } = options;
    for (const one of entryTypes) this.#types.add(one);
    stateOf().observers.set(this, (entry) => this.#add(entry));
    if (!buffered) return;
    for (const entry of stateOf().timing.getEntriesByType(type)) this.#add(entry);
  }

  disconnect(): void {
    stateOf().observers.delete(this);
    this.#types.clear();
    this.takeRecords();
  }

  takeRecords(): Entry[] {
    return this.#records.splice(0);
  }

  #add(entry: Entry): void {
    if (!this.#types.has(entry.entryType) || this.#records.push(entry) > 1) return;
    setImmediate(() => {
      const records = this.takeRecords();
      const list = queries(() => records);
      if (records.length > 0) this.#callback(list, this);
    });
  }
}

/** Computing takes no time, so the loop is always idle. */
function eventLoopUtilization(later?: { idle: number }, earlier?: { idle: number }): object {
  const idle =
    earlier && later ? later.idle - earlier.idle : performance.now() - (later?.idle ?? 0);
  return { idle, active: 0, utilization: 0 };
}

/**
 * Samples the time between the runs of a timer, as Node does. So it shows pauses and blocking
 * calls.
 */
function monitorEventLoopDelay({ resolution = 10 } = {}): object {
  const histogram = createHistogram();
  let timer: Timer | undefined;
  const enable = (): boolean => {
    if (timer !== undefined) return false;
    let lastNs = current().monotonicNs();
    const sample = (): void => {
      const nowNs = current().monotonicNs();
      histogram.record(nowNs - lastNs);
      lastNs = nowNs;
    };
    timer = new Timer(sample, resolution, true).unref();
    return true;
  };
  const disable = (): boolean => {
    const wasEnabled = timer?.close() !== undefined;
    timer = undefined;
    return wasEnabled;
  };
  return Object.assign(histogram, { enable, disable, [Symbol.dispose]: disable });
}

/** What `node:perf_hooks` has in place of the host's functions. */
export const perfHooks = {
  PerformanceObserver: Observer,
  eventLoopUtilization,
  monitorEventLoopDelay,
  timerify: refusing('perf_hooks.timerify'),
};

function virtualizeGetter(owner: object, name: string, get: (self: object) => unknown): void {
  const real = Object.getOwnPropertyDescriptor(owner, name) as PropertyDescriptor;
  Object.defineProperty(owner, name, {
    get(this: object) {
      return running.process === undefined ? (real.get?.call(this) ?? real.value) : get(this);
    },
  });
}

export function installPerformance(): void {
  const methods = {
    eventLoopUtilization,
    timerify: refusing('performance.timerify'),
    toJSON: refusing('performance.toJSON'),
  };
  for (const [name, method] of Object.entries(methods)) virtualize(performance, name, method);
  for (const name of userTimingNames)
    virtualize(performance, name, (...args) => Reflect.apply(stateOf().timing[name], null, args));
  const shared: object = Object.getPrototypeOf(performance);
  virtualizeGetter(shared, 'nodeTiming', () => refuse('performance.nodeTiming'));
  defineGlobal('PerformanceObserver', () => Observer);
  // The constructor reads the real clock, and cannot be intercepted for the events that Node
  // creates.
  const stamps = new WeakMap<object, number>();
  virtualizeGetter(Event.prototype, 'timeStamp', (event) => {
    if (!stamps.has(event)) stamps.set(event, performance.now());
    return stamps.get(event);
  });
}
