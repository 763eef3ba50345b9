/** Tells a system that has no leader from one whose leader Dissent cannot see. */

import { mappedIn, showsLeaders } from '../system-kind/messages/mapping.ts';
import { adapterOf, systems } from '../systems/index.ts';

/** Whether it may have a leader, but reports none. */
export function hasUnknownLeader({
  system,
  world,
}: {
  readonly system: string;
  readonly world?: string;
}): boolean {
  const kind = systems.get(system);
  return (
    kind?.leaderless === true &&
    kind.algorithm === undefined &&
    !(world === 'sim' && showsLeaders(mappedIn(adapterOf(system)?.events))) &&
    adapterOf(system)?.leaderless !== true
  );
}
