/** Tells the error of a cluster that did not start from later ones. Its class stays, because that decides the exit code. */

const startFailures = new WeakSet<object>();

export function failToStart(error: unknown): never {
  if (error instanceof Error) startFailures.add(error);
  throw error;
}

export const isStartFailure = (error: unknown): error is Error => startFailures.has(Object(error));
