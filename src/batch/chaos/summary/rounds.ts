/** The rounds of a campaign: the runs of all systems under one schedule. */

import type { CampaignRun } from '../../formats/campaign.ts';

/** Runs with the same key had the same schedule. */
export const scheduleKey = ({ group, seed, seconds, workload }: CampaignRun): string =>
  JSON.stringify([group, seed, seconds, workload]);

/**
 * The runs whose figures are those of the systems, and not of an overloaded host. As in a
 * comparison, a round counts for all systems or for none.
 */
export function unsaturated(runs: readonly CampaignRun[]): CampaignRun[] {
  const saturated = new Set(runs.filter((run) => run.isSaturated).map(scheduleKey));
  return runs.filter((run) => !saturated.has(scheduleKey(run)));
}
