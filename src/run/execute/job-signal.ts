/**
 * Stops the simulations of a job that runs in the command's own thread, which cannot be terminated
 * as a worker can. A job may run many tests, through functions that take no signal.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Observers } from '../programs/worker.ts';

const current = new AsyncLocalStorage<AbortSignal>();

export const stoppedBy = <T>(signal: AbortSignal, job: () => T): T => current.run(signal, job);

export const isInJob = (): boolean => current.getStore() !== undefined;

/** Adds the signal of the current job, if any. Throws its reason if it is aborted already. */
export function withJobSignal<T extends Observers>(observers: T): T {
  const signal = current.getStore();
  if (signal === undefined) return observers;
  signal.throwIfAborted();
  const own = observers.signal;
  return { ...observers, signal: own ? AbortSignal.any([signal, own]) : signal };
}
