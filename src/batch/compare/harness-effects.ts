/** Finds the settings of the harness on which the figures of a comparison depend. */

import type { ClientLimits } from '#packages/core/metrics/blocked';
import type { EpisodeEvidence } from '#packages/core/metrics/episodes';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { meanOf } from '#packages/core/metrics/student';
import { writeDowntimes } from '#packages/core/metrics/write-downtimes';
import type { HarnessEffect } from '#reports/compare/types';

export interface HarnessEvidence extends ClientLimits {
  /** The interval of ticks, if the nodes have no other timers. */
  readonly tickMs: number | undefined;
  /** The fraction of the failovers that the end of their fault has cut short. */
  readonly cutShort: number;
}

/** After these, a quorum may have to elect a leader. */
const deposing = ['partition', 'kill', 'power-loss', 'pause'];

/**
 * Of the faults that interrupted writes but left a quorum, those that ended without a new leader.
 */
export function cutShortFailovers(
  {
    history,
    leaderships,
    milestones,
  }: Pick<EpisodeEvidence, 'history' | 'leaderships' | 'milestones'>,
  outageThresholdMs: number,
): number {
  // A workload may only read.
  if (!history.some((op) => op.type === 'ok' && op.process !== 'nemesis' && !isReadOnly(op)))
    return 0;
  const failovers = writeDowntimes(history).filter(
    ({ kind, target, startNs, endNs, downtimeMs }) =>
      deposing.includes(kind) &&
      downtimeMs >= outageThresholdMs &&
      !['majority', 'all'].includes(target) &&
      !milestones?.quorumLosses.some(({ fromNs, toNs }) => fromNs < endNs && toNs > startNs),
  );
  const cutShort = failovers.filter(
    ({ startNs, healingNs, downtimeMs }) =>
      downtimeMs === Infinity &&
      !leaderships.some(({ startMs }) => startMs * 1e6 > startNs && startMs * 1e6 < healingNs),
  );
  return cutShort.length / Math.max(1, failovers.length);
}

/**
 * Smaller differences in throughput are never reported, and fewer timeouts do not reach the p99
 * latency.
 */
const fractionsMin = { blocked: 0.05, timedOut: 0.01, cutShort: 0.25 } as const;

export function harnessEffects(
  runs: readonly { readonly system: string; readonly harness: HarnessEvidence }[],
): HarnessEffect[] {
  return [...Map.groupBy(runs, ({ system }) => system)].flatMap(([system, own]) => {
    const effectOf = (
      setting: HarnessEffect['setting'],
      name: keyof typeof fractionsMin,
    ): HarnessEffect[] => {
      const amount = meanOf(own.map(({ harness }) => harness[name]));
      return amount >= fractionsMin[name] ? [{ setting, system, amount }] : [];
    };
    const tickMs = own[0]?.harness.tickMs;
    return [
      ...effectOf('clients', 'blocked'),
      ...effectOf('opTimeoutMs', 'timedOut'),
      ...effectOf('interval', 'cutShort'),
      ...(tickMs === undefined ? [] : [{ setting: 'tickMs', system, amount: tickMs } as const]),
    ];
  });
}
