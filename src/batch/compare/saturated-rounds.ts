/** The rounds of a comparison in which the nodes waited for CPU time, which their latency shows. */

import type { Episode } from '#packages/core/metrics/episodes';
import type { SaturatedRounds } from '#reports/compare/types';
import { hostSaturation, type MeasuredLoad } from '../saturation.ts';

/** Returns undefined if there are none. */
export function saturatedRoundsIn(
  runs: readonly (MeasuredLoad & { readonly round: number })[],
): SaturatedRounds | undefined {
  const all = [...Map.groupBy(runs, ({ round }) => round)];
  const rounds = all.flatMap(([round, own]) => {
    const loads = own.flatMap((run) => hostSaturation(run) ?? []);
    return loads.length === 0 ? [] : { round, hostUtilization: Math.max(...loads) };
  });
  return rounds.length === 0 ? undefined : { rounds, areLeftOut: rounds.length < all.length };
}

/** Whether the latency of this round counts. It does for all systems, or for none. */
export const countsLatency = (round: number, found: SaturatedRounds | undefined): boolean =>
  found?.areLeftOut !== true || found.rounds.every((one) => one.round !== round);

export function withoutLatency(episode: Episode): Episode {
  const { figures, timedOut: _, ...rest } = episode;
  const kept = Object.entries(figures).filter(([metric]) => !metric.startsWith('latency'));
  return { ...rest, figures: Object.fromEntries(kept) };
}
