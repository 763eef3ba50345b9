/** Some servers now and then fail to form a cluster, which must not end a hunt of hours. */

import { Undecided } from '#packages/core/errors';
import { isStartFailure } from '../../run/execute/start-failure.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { RunTest } from './runner.ts';

/**
 * Wraps `run` to retry a failed start. Once a test has run, a cluster that does not start gets a
 * second attempt. Before that, the adapter is the likely cause.
 */
export function retryingStart<O extends Outcome>(
  run: RunTest<O>,
  onTrouble: ((message: string) => void) | undefined,
): RunTest<O> {
  let hasRun = false;
  return async (spec, signal) => {
    const outcome = await run(spec, signal).catch((error: unknown) => {
      if (!hasRun || !isStartFailure(error) || error instanceof Undecided) throw error;
      const [reason] = error.message.split('\n');
      onTrouble?.(`the cluster of seed ${spec.seed} did not start, and is restarted: ${reason}`);
      return run(spec, signal);
    });
    hasRun = true;
    return outcome;
  };
}
