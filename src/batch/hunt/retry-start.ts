/**
 * Retries the start of a real cluster. Some servers occasionally fail to form one, which must not
 * end a hunt of hours.
 */

import { Undecided } from '#packages/core/errors';
import { isStartFailure } from '../../run/execute/start-failure.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { RunTest } from './runner.ts';

/**
 * Wraps `run` so that a cluster that does not start gets a second attempt. That applies only once a
 * test has run: before that, the adapter is the likely cause.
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
