/** The latency table, limited to quantiles that have enough samples. */

import { isToldBy } from '#packages/core/metrics/latency';
import type { Quantiles } from '#packages/core/metrics/types';
import type { Results } from '../run/results.ts';
import { duration } from './text.ts';

type ByF = Results['latency'];

const columns = [
  { head: 'median', name: 'p50', beyond: 1 / 2 },
  { head: 'p90', name: 'p90', beyond: 1 / 10 },
  { head: 'p99', name: 'p99', beyond: 1 / 100 },
  { head: 'p99.9', name: 'p999', beyond: 1 / 1000 },
  { head: 'max', name: 'max', beyond: undefined },
] as const;

type Column = (typeof columns)[number];

/** Without a sample count, a quantile that equals the maximum is omitted. */
function hasEnoughSamples({ count, ...values }: Quantiles, { name, beyond }: Column): boolean {
  if (beyond === undefined || name === 'p50') return true;
  return count === undefined ? values[name] !== values.max : isToldBy(count, beyond);
}

export interface LatencyTable {
  readonly heads: readonly string[];
  /** The operation and a cell per column, with a dash for too few samples. */
  readonly rows: readonly (readonly [string, ...string[]])[];
}

/**
 * One row per operation, plus a row corrected for coordinated omission where that differs. Columns
 * for which no operation has enough samples are omitted.
 */
export function latencyTable({
  latency,
  latencyCorrected = {},
}: Pick<Results, 'latency' | 'latencyCorrected'>): LatencyTable {
  const all = [...Object.values(latency), ...Object.values(latencyCorrected)];
  const shown = columns.filter((column) =>
    all.some((quantiles) => hasEnoughSamples(quantiles, column)),
  );
  const cells = (quantiles: Quantiles): string[] =>
    shown.map((column) =>
      hasEnoughSamples(quantiles, column) ? duration(quantiles[column.name]) : '–',
    );
  const rows = Object.entries(latency as ByF).flatMap(([f, quantiles]) => {
    const corrected = latencyCorrected[f];
    const own: [string, ...string[]] = [f, ...cells(quantiles)];
    return corrected === undefined || corrected.p999 === quantiles.p999
      ? [own]
      : [own, [`${f}, corrected`, ...cells(corrected)] as [string, ...string[]]];
  });
  return { heads: shown.map(({ head }) => head), rows };
}
