/** Tells a system that has no leader from one whose leader Dissent cannot see. */

import { isLeaderless } from '../run/spec/build-spec.ts';
import type { TestSpec } from '../run/spec/spec.ts';
import { adapterOf, systems } from '../systems/index.ts';

/** Whether it may have a leader, but reports none. */
export function hasUnknownLeader(spec: TestSpec): boolean {
  const { system } = spec;
  const kind = systems.get(system);
  return (
    kind?.leaderless === true &&
    kind.algorithm === undefined &&
    isLeaderless(spec) &&
    adapterOf(system)?.leaderless !== true
  );
}
