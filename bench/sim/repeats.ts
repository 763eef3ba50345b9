/** Tests the determinism of a stepped or async node. */

import { runSimulated } from '#src/batch/hunt/run-simulated';
import type { TestSpec } from '#src/run/spec/spec';
import { defaultSimOptions } from '#src/sim/test-options';
import type { Episode } from '#src/system-kind/episode';

/**
 * Whether a test has the same trace hash in a reused process, and with a process for each start.
 */
export async function repeatsExactly({
  sim = defaultSimOptions,
  episode,
  ...rest
}: TestSpec): Promise<boolean> {
  // Only a reused process searches, which could replace the episode.
  const { search: _, ...own } = episode ?? {};
  const spec = { ...rest, ...(episode && { episode: own as Episode }) };
  const hashOf = async (isolated: boolean): Promise<string | undefined> => {
    const test = { ...spec, sim: { ...sim, stepLoop: { isolated } } };
    return (await runSimulated(test, { usesCheckpoints: true })).traceHash;
  };
  const shared = await hashOf(false);
  return shared !== undefined && shared === (await hashOf(true));
}
