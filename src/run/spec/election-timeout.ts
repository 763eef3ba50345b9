/** The time scale of a test, from which its faults and waits are derived. */

import { systems } from '../../systems/index.ts';
import { known } from './known.ts';
import type { TestSpec } from './spec.ts';

/** The election timeout of a test's system, in ms. Throws BadInput for an unknown system. */
export const electionTimeoutOf = (spec: Pick<TestSpec, 'system' | 'systemOptions'>): number =>
  known(systems, 'system', spec.system).electionTimeoutMs(spec.systemOptions);
