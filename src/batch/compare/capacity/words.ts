/**
 * The conditions of a capacity comparison in words: its faults, its network, and what a simulation
 * models.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { faultInWords, subjectOf } from '#reports/kit/fault-sentence';
import { roundTripsText } from '#reports/kit/region-text';
import { byteSize, duration, listed } from '#reports/kit/text';
import type { RecordedTest } from '../../../run/folder/folder.ts';
import { isLeaderless, withoutRoles } from '../../../run/spec/build-spec.ts';
import { modelledIn } from '../../../run/spec/sim-options.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { defaultSimOptions } from '../../../sim/test-options.ts';
import type { CapacityPlan } from './plan.ts';

/** `a follower is killed` */
export function faultTitle(entry: ScheduleEntry, { searches }: CapacityPlan): string {
  const leaderless = [...searches].flatMap(([label, spec]) => (isLeaderless(spec) ? label : []));
  const roleless = withoutRoles(entry);
  const { fault, target } = leaderless.length === searches.size ? roleless : entry;
  const title = faultInWords(fault.kind, subjectOf({ target, resolved: [] }), fault);
  // An adapter that does not report its leader may still have one, which the fault can then hit.
  return leaderless.length === 0 || target === roleless.target
    ? title
    : `${title} (any node in ${listed(leaderless)})`;
}

export const environmentInWords = (test: RecordedTest): string[] => [
  worldInWords(test),
  ...(test.spec.regions
    ? [`Round trips between regions: ${roundTripsText(test.spec.regions)}.`]
    : []),
];

function worldInWords({ spec, circumstances: { proxy } }: RecordedTest): string {
  if (worldKindOf(spec).hasHosts)
    return `Real processes${proxy === undefined ? '' : `; proxies: ${proxy}`}.`;
  const { network, disk } = spec.sim ?? defaultSimOptions;
  const models = modelledIn(spec);
  const bandwidths = Object.entries({
    network: models.includes('network.bytesPerSecond') ? network.bytesPerSecond : undefined,
    disk: models.includes('disk.bytesPerSecond') ? disk.bytesPerSecond : undefined,
  });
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
