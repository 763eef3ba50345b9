/** The replicas that did not converge, from the probes at the end of a run. */

import type { Outlier } from '#reports/verdict/lead-up';
import type { Recorded } from '../folder/recorded.ts';
import { type RecordOf, recordsOf } from '../rules/probes.ts';
import { laggingNodes } from '../rules/replication.ts';

function minorityOf({ views }: RecordOf<'members'>): string[] {
  const groups = Map.groupBy(Object.keys(views), (node) => views[node]?.toSorted().join());
  return [...groups.values()]
    .sort((a, b) => b.length - a.length)
    .slice(1)
    .flat();
}

export function outliersIn({ probes = [] }: Pick<Recorded, 'probes'>): Outlier[] {
  const stuck = [
    ...recordsOf(probes, 'idle-replica'),
    ...recordsOf(probes, 'applied').filter(({ index, goal }) => index < goal),
  ].filter((one) => !('excuse' in one && one.excuse));
  const behind = [
    ...recordsOf(probes, 'commits').flatMap(({ indices }) => laggingNodes(Object.entries(indices))),
    ...stuck.map(({ node }) => node),
  ];
  return [
    ...behind.map((node): Outlier => ({ node, differsIn: 'progress' })),
    ...recordsOf(probes, 'members')
      .flatMap(minorityOf)
      .map((node): Outlier => ({ node, differsIn: 'members' })),
  ];
}
