/** The rounds of a comparison in which the nodes waited for CPU time, which their latency shows. */

import { saturated } from '#packages/core/metrics/capacity';
import type { Episode } from '#packages/core/metrics/episodes';
import type { SaturatedRounds } from '#reports/compare/types';
import type { Results } from '#reports/run/results';
import { isPaced } from '../../run/folder/recorded.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

interface Measured {
  readonly round: number;
  readonly spec: TestSpec;
  readonly results: Pick<Results, 'harness'>;
}

/** Undefined if there are none. A closed loop saturates the host on purpose. */
export function saturatedRoundsIn(runs: readonly Measured[]): SaturatedRounds | undefined {
  const all = [...Map.groupBy(runs, ({ round }) => round)];
  const rounds = all.flatMap(([round, own]) => {
    const loads = own.map(
      ({ spec, results }) => (isPaced(spec) && results.harness?.hostUtilization) || 0,
    );
    const hostUtilization = Math.max(...loads);
    return hostUtilization >= saturated ? { round, hostUtilization } : [];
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
