/** Tests the determinism of a stepped or async node. */

import { runSimulated } from '#src/batch/hunt/run-simulated';
import type { TestSpec } from '#src/run/spec/spec';
import { defaultSimOptions } from '#src/sim/test-options';

/**
 * Whether a test has the same trace hash in a reused process, and with a process for each start.
 */
export async function repeatsExactly({
  sim = defaultSimOptions,
  ...spec
}: TestSpec): Promise<boolean> {
  const hashOf = async (isolated: boolean): Promise<string | undefined> => {
    const test = { ...spec, sim: { ...sim, stepLoop: { isolated } } };
    return (await runSimulated(test, { usesCheckpoints: true })).traceHash;
  };
  const shared = await hashOf(false);
  return shared !== undefined && shared === (await hashOf(true));
}
