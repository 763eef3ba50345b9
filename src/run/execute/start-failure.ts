/**
 * Marks errors from cluster start-up. They are not wrapped, because an error's class determines the
 * exit code.
 */

const startFailures = new WeakSet<object>();

/** Rethrows the error, marked as a cluster's failure to start. */
export function failToStart(error: unknown): never {
  if (error instanceof Error) startFailures.add(error);
  throw error;
}

/** Whether `failToStart` has marked the error. */
export const isStartFailure = (error: unknown): error is Error => startFailures.has(Object(error));
