/**
 * Derives a run without faults from a test of stepped nodes. It is the control that distinguishes a
 * failure of the algorithm from a mistake in the glue, which is the code that connects the
 * algorithm to Dissent.
 */

import { defaultSimOptions } from '../../sim/test-options.ts';
import type { TestSpec } from '../spec/spec.ts';

/**
 * Returns a copy of the test that has no faults, episode or final checks, and the default network
 * and disk.
 */
export function faultFreeTestOf({ episode, operations, ...test }: TestSpec): TestSpec {
  const { sim } = test;
  const { network, disk } = defaultSimOptions;
  return {
    ...test,
    ...(operations && !episode && { operations }),
    schedule: [],
    nemesis: [],
    finalChecks: [],
    ...(sim && { sim: { ...sim, network, disk } }),
  };
}
