/**
 * One outage threshold for all runs of a campaign. It is known only when the last shard is merged,
 * and by then histories may be gone, so each run stores its downtime at every threshold that could
 * be chosen.
 */

import { isDeepStrictEqual } from 'node:util';
import type { History } from '#packages/core/history/operation';
import { type Attempts, accesses, attemptsOf } from '#packages/core/metrics/attempts';
import { availability, downtimeSpans } from '#packages/core/metrics/availability';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import {
  commonThresholdMs,
  derivedThresholdsMs,
  type OutageThreshold,
} from '#packages/core/metrics/outage-threshold';
import { downtimeByPhase, type Milestones } from '#packages/core/metrics/phases';
import type { Span } from '#packages/core/metrics/waits';
import { workloadEndNs } from '../../../run/folder/recorded.ts';
import type { Campaign, CampaignFault, CampaignRun } from '../../formats/campaign.ts';

/** Of all operations, of reads or of writes, whichever had the most downtime in the span. */
export function phasesIn(
  attempts: Attempts,
  span: Span | undefined,
  milestones: Milestones | undefined,
): Pick<CampaignFault, 'phases'> {
  if (span === undefined || milestones === undefined) return {};
  const longest = (['all', ...accesses] as const)
    .map((access) => attempts.outages(access))
    .reduce((a, b) => ((b.downtimeMs(span) ?? 0) > (a.downtimeMs(span) ?? 0) ? b : a));
  const phases = downtimeByPhase(longest, span, milestones);
  return phases === undefined ? {} : { phases };
}

/** Of a real run, in ascending order. A threshold that changes nothing is omitted. */
export function downtimeByThreshold(
  history: History,
  milestones?: Milestones,
): NonNullable<CampaignRun['byThreshold']> {
  const attempts = attemptsOf(history);
  const workload = { faults: faultWindowsOf(history), workloadEndNs: workloadEndNs(history) };
  const all = derivedThresholdsMs.map((fromMs) => {
    attempts.outageThresholdMs = fromMs;
    const { fraction, longestOutageMs } = availability(attempts, workload);
    const spans = downtimeSpans(attempts, workload);
    const outages = attempts.outages();
    const faults = workload.faults.map((fault) => {
      const span = spans.get(fault);
      return span === undefined
        ? { lostMs: null, unavailableMs: 0 }
        : {
            lostMs: outages.downtimeMs(span),
            readDowntimeMs: attempts.outages('reads').downtimeMs(span),
            writeDowntimeMs: attempts.outages('writes').downtimeMs(span),
            ...phasesIn(attempts, span, milestones),
            unavailableMs: outages.longestMs(span),
          };
    });
    return { fromMs, availability: fraction, longestOutageMs, faults };
  });
  return all.filter((one, i) => !isDeepStrictEqual(one, { ...all[i - 1], fromMs: one.fromMs }));
}

export function measuredAt(run: CampaignRun, ms: number): CampaignRun {
  const found = run.byThreshold?.findLast(({ fromMs }) => fromMs <= ms);
  if (found === undefined) return run;
  const { fromMs: _, faults, ...whole } = found;
  return {
    ...run,
    ...whole,
    outageThresholdMs: ms,
    faults: run.faults.map((fault, i) => ({ ...fault, ...faults[i] })),
  };
}

/**
 * The threshold is omitted if the runs have no common one, as in shards with different settings.
 */
export function atCommonThreshold(
  campaign: Campaign,
): Campaign & { readonly outageThreshold?: OutageThreshold } {
  const ms = commonThresholdMs(campaign.runs);
  const runs = campaign.runs.map((run) => measuredAt(run, ms));
  const used = new Set(runs.flatMap((run) => run.outageThresholdMs ?? []));
  const isSet = runs.every(({ byThreshold }) => byThreshold === undefined);
  return {
    ...campaign,
    runs,
    ...(used.size === 1 && { outageThreshold: { ms, ...(isSet && { isSet }) } }),
  };
}
