/**
 * Which simulated process is running. An event belongs to one process, and all ticks and promise
 * callbacks are drained before the next event, so one variable is enough: timers, clocks, `process`
 * and `console` all read it.
 */

import type { VirtualProcess } from './process.ts';

/**
 * `process` is undefined between runs and while the host works on behalf of a process; then the
 * real functions apply.
 */
export const running: { process: VirtualProcess | undefined } = { process: undefined };

/** Throws outside a simulated process. */
export function current(): VirtualProcess {
  if (running.process === undefined) throw new Error('no simulated process is running');
  return running.process;
}

/** Runs synchronous host code with the real timers, clocks and handles. */
export function outside<T>(work: () => T): T {
  const { process } = running;
  running.process = undefined;
  try {
    return work();
  } finally {
    running.process = process;
  }
}

/** A value that each process has for itself, created on first use. */
export function perProcess<T>(
  create: (process: VirtualProcess) => T,
): (process?: VirtualProcess) => T {
  return (process = current()) => {
    if (!process.locals.has(create)) process.locals.set(create, create(process));
    return process.locals.get(create) as T;
  };
}

/** Any function. */
export type Callable = (...args: never[]) => unknown;

/**
 * Replaces a method for simulated processes. The host keeps the original, which also gets the
 * arguments that `accepts` rejects, to throw its error.
 */
export function virtualize(
  owner: object,
  name: string,
  virtual: Callable,
  accepts?: (...args: unknown[]) => boolean,
): void {
  const real = Reflect.get(owner, name) as Callable;
  function dispatch(this: unknown, ...args: unknown[]): unknown {
    const isReal = running.process === undefined || accepts?.(...args) === false;
    return Reflect.apply(isReal ? real : virtual, this, args);
  }
  Object.defineProperty(dispatch, 'name', { value: name });
  Object.defineProperty(owner, name, { value: dispatch, writable: true, configurable: true });
}
