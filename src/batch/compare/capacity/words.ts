/** The conditions of a capacity comparison in words: its faults, its network, and what a simulation models. */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { faultInWords, subjectOf } from '#reports/kit/fault-sentence';
import { byteSize, duration, listed } from '#reports/kit/text';
import type { RecordedTest } from '../../../run/folder/folder.ts';
import { isLeaderless, withoutRoles } from '../../../run/spec/build-spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { defaultSimOptions } from '../../../sim/test-options.ts';
import type { CapacityPlan } from './plan.ts';

/** `a follower is killed` */
export function faultTitle(entry: ScheduleEntry, { searches }: CapacityPlan): string {
  const { fault, target } = [...searches.values()].every(isLeaderless)
    ? withoutRoles(entry)
    : entry;
  return faultInWords(fault.kind, subjectOf({ target, resolved: [] }), fault);
}

export function environmentInWords({ spec, circumstances: { proxy } }: RecordedTest): string {
  if (worldKindOf(spec).hasHosts)
    return `Real processes${proxy === undefined ? '' : `; proxies: ${proxy}`}.`;
  const { network, disk } = spec.sim ?? defaultSimOptions;
  const bandwidths = Object.entries({ network: network.bytesPerSecond, disk: disk.bytesPerSecond });
  const modelled = [
    'timers',
    'network latency',
    `fsync time (${duration(disk.fsyncMs.mean)})`,
    ...bandwidths.flatMap(([name, limit]) =>
      limit === undefined ? [] : `${name} bandwidth (${byteSize(limit)}/s)`,
    ),
  ];
  const free = bandwidths.flatMap(([name, limit]) =>
    limit === undefined ? `${name} bandwidth` : [],
  );
  return `Simulation models ${listed(modelled)}. It does not model ${['CPU time', ...free].join(' or ')}, so real processes can saturate much earlier.`;
}
