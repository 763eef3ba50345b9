/** The cumulative distribution of downtime for each leader failure mode. */

import { duration } from '../../kit/text.ts';
import {
  distributionChart,
  type Measured,
  type Range,
} from '../../kit/viewer/charts/distribution.ts';
import { h } from '../../kit/viewer/dom.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import type { FailoverResult, FailoverRow } from '../types.ts';

export const measuredOf = (
  { outage: { values, openMs }, events: count, system }: FailoverRow,
  systems: readonly string[],
): Measured => ({ values, openMs, count, at: systems.indexOf(system) });

/** The chart of one failure mode, with a line for each system that supports it. */
export function failureModeChart(way: string, result: FailoverResult, range: Range): HTMLElement {
  const { systems, ways } = result;
  const rows = result.rows.filter((row) => row.way === way && row.events > 0);
  const label = rows
    .map(
      ({ system, outage: { quantiles } }) =>
        `${system}: median ${duration(quantiles.p50?.value ?? null)}`,
    )
    .join('; ');
  return h(
    'figure',
    {},
    h('figcaption', {}, h('b', {}, way), ' ', h('span', { class: 'muted' }, ways[way] ?? '')),
    distributionChart(
      rows.map((row) => measuredOf(row, systems)),
      range,
      `${way}. ${label}`,
    ),
  );
}

export const legend = ({ systems }: FailoverResult): HTMLElement =>
  h('p', { class: 'legend' }, ...systems.flatMap((system) => [systemName(systems, system), ' ']));
