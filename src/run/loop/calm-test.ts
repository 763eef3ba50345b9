/** The control of a test of stepped nodes, which tells a mistake in the glue from a failure. */

import { defaultSimOptions } from '../../sim/test-options.ts';
import type { TestSpec } from '../spec/spec.ts';

/** Returns the test without faults, an episode or final checks, on a good network and disk. */
export function calmTestOf({ episode, operations, ...test }: TestSpec): TestSpec {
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
