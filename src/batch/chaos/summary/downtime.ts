/** The downtime of the faults of a campaign. */

import { meanParts } from '#packages/core/metrics/phases';
import { meanOf } from '#packages/core/metrics/student';
import type { MeanDowntime } from '#reports/campaign/types';
import type { CampaignFault, CampaignRun } from '../../formats/campaign.ts';
import { isOverlapping } from '../fault-groups.ts';

/**
 * What a campaign's report calls the downtime of a fault: that of all operations, of reads or of
 * writes, whichever is longest. Local reads must not hide a write outage.
 */
export const downtimeOf = ({ lostMs, readDowntimeMs, writeDowntimeMs }: CampaignFault): number =>
  Math.max(lostMs ?? 0, readDowntimeMs ?? 0, writeDowntimeMs ?? 0);

/** Those whose downtime was measured, and is theirs alone. */
export const measuredFaults = ({ group, faults }: CampaignRun): CampaignFault[] =>
  isOverlapping(group)
    ? []
    : faults.filter(({ outcome, lostMs }) => outcome === 'installed' && lostMs !== null);

/** Undefined for no faults. */
export function meanDowntime(faults: readonly CampaignFault[]): MeanDowntime | undefined {
  if (faults.length === 0) return undefined;
  const isKnown = faults.every((fault) => fault.phases !== undefined || downtimeOf(fault) === 0);
  return {
    injections: faults.length,
    mean: meanOf(faults.map(downtimeOf)),
    ...(isKnown && { parts: meanParts(faults.map(({ phases = {} }) => phases)) }),
  };
}
