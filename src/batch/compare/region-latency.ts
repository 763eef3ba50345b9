/** The latency in each region of clients, over the rounds of a comparison. */

import { marginOf, meanOf } from '#packages/core/metrics/student';
import type { RegionLatency } from '#reports/compare/regions';
import type { Results } from '#reports/run/results';

/** Empty without regions. */
export function regionLatencies(
  runs: readonly { readonly system: string; readonly results: Results }[],
): readonly RegionLatency[] {
  const medians = runs.flatMap(({ system, results }) =>
    Object.entries(results.latencyByRegion ?? {}).flatMap(([region, byF]) =>
      Object.entries(byF).map(([f, { p50 }]) => ({ system, region, f, p50 })),
    ),
  );
  return [...Map.groupBy(medians, ({ region }) => region)].flatMap(([region, inRegion]) =>
    [...Map.groupBy(inRegion, ({ f }) => f)].map(([f, own]) => {
      const bySystem = [...Map.groupBy(own, ({ system }) => system)].map(([system, rounds]) => {
        const values = rounds.map(({ p50 }) => p50);
        return [system, { mean: meanOf(values), margin: marginOf(values) }] as const;
      });
      return { region, f, p50Ms: Object.fromEntries(bySystem) };
    }),
  );
}
