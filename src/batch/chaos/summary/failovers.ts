/** The outages of a campaign in which a majority had to replace its leader. */

import type { Parts } from '#packages/core/metrics/phases';
import { meanOf } from '#packages/core/metrics/student';
import { shortestOutageMs } from '#packages/core/metrics/waits';
import type { Share } from '#reports/campaign/types';
import type { CampaignRun } from '../../formats/campaign.ts';
import { measuredFaults } from './downtime.ts';

interface Failover {
  /** Of one that is not over: the time waited. */
  readonly parts: Parts;
  readonly isOver: boolean;
}

/** Under other faults, such as a slow link, a leader may rightly stay. */
const removingKinds: readonly string[] = ['kill', 'pause', 'power-loss', 'partition'];

/** An outage is overdue at this multiple of the usual failover. A shorter one needs no election. */
const overdueRatio = 1.5;

export const totalOf = (parts: Parts): number => Object.values(parts).reduce((a, b) => a + b, 0);

/** An outage without a new leader counts if it lasted longer than `overdueMs`. */
export function failoversOf(run: CampaignRun, overdueMs: number): Failover[] {
  return measuredFaults(run).flatMap(({ kind, hit, phases = {} }): Failover[] => {
    if (!hit.includes('leader') || !hit.includes('minority')) return [];
    const { other = 0, quorum: _, healed: __, ...parts } = phases;
    const isOver = Object.entries(parts).some(([phase, ms]) => phase !== 'detection' && ms > 0);
    if (isOver) return [{ parts, isOver }];
    const waited = { ...parts, other };
    return removingKinds.includes(kind) && totalOf(waited) > overdueMs
      ? [{ parts: waited, isOver }]
      : [];
  });
}

/** The earlier runs set the limit if they can, so that a regression does not raise it. */
export function overdueMsOf(now: readonly CampaignRun[], earlier: readonly CampaignRun[]): number {
  const usual = [earlier, now]
    .map((runs) => runs.flatMap((run) => failoversOf(run, Infinity)))
    .find(({ length }) => length > 0);
  if (usual === undefined) return shortestOutageMs;
  return overdueRatio * meanOf(usual.map(({ parts }) => totalOf(parts)));
}

export function unfinishedFailovers(runs: readonly CampaignRun[], overdueMs: number): Share {
  const all = runs.flatMap((run) => failoversOf(run, overdueMs));
  return { count: all.filter(({ isOver }) => !isOver).length, of: all.length };
}
