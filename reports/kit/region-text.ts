/** Regions in reports. */

import { type Regions, regionNames, rttBetween } from '#packages/core/regions';
import type { Results } from '../run/results.ts';
import { type LatencyTable, latencyTable } from './latency-table.ts';

/** `us–eu 80 ms, us–asia 150 ms, eu–asia 200 ms`. */
export function roundTripsText(regions: Regions): string {
  const names = regionNames(regions);
  const pairs = names.flatMap((a, i) =>
    names.slice(i).flatMap((b) => {
      const ms = rttBetween(regions, a, b);
      return ms === 0 ? [] : `${a}–${b} ${ms} ms`;
    }),
  );
  return pairs.join(', ') || 'none';
}

/** A row for each region of clients and kind of operation; none without regions. */
export const regionLatencyTable = ({
  latencyByRegion = {},
}: Pick<Results, 'latencyByRegion'>): LatencyTable =>
  latencyTable({
    latency: Object.fromEntries(
      Object.entries(latencyByRegion).flatMap(([region, byF]) =>
        Object.entries(byF).map(([f, quantiles]) => [`${region}: ${f}`, quantiles]),
      ),
    ),
  });
