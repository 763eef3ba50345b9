/** Tells whether a system, or its host, could not keep up with the load even without faults. */

import { type Cell, cellAt, type Difference } from '#reports/scorecard/types';

/**
 * A system that served less of the offered rate before the faults had less work than the others.
 */
const servedShareMin = 0.7;

/** Returns a sentence if the system's outages may be due to the load, and not to the faults. */
export function overloadOf(
  system: string,
  cells: readonly Cell[],
  offered: number,
): string | undefined {
  const rates = cells.flatMap(({ usualRate }) => usualRate ?? []).sort((a, b) => a - b);
  const rate = rates[rates.length >> 1] ?? offered;
  const hasOutages = cells.some((one) => one.scenario === 'no-fault' && one.downtimeMs);
  if (!hasOutages && rate >= servedShareMin * offered) return undefined;
  const what = hasOutages ? 'had outages' : `served only ${rate} of ${offered} requests/s`;
  return `${system} ${what} without faults, so it or the host is overloaded, and the outages from which it recovers are not ranked; try a lower --rate.`;
}

/** Overload causes passing outages, but neither a violation nor an outage until the healing. */
export const despiteOverload = (
  differences: readonly Difference[],
  scorecard: readonly Cell[],
  overloaded: readonly string[],
): Difference[] =>
  differences.filter(
    ({ scenario, better, worse }) =>
      cellAt({ scorecard }, scenario, worse)?.outcome !== 'recovers' ||
      ![better, worse].some((system) => overloaded.includes(system)),
  );
