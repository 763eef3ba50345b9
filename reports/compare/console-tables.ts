/** The tables of a comparison for a terminal. */

import { aligned } from '../kit/aligned.ts';
import { plain, shorten } from '../kit/text.ts';
import { wrap } from '../kit/wrap.ts';
import { regionHead, regionRows } from './regions.ts';
import {
  availabilityInWords,
  capital,
  costName,
  costRows,
  downtimeNotes,
  estimateInWords,
  ifDowntime,
  isBetter,
  latencyRows,
  meanInWords,
  unrankedMark,
} from './text.ts';
import type { Overview, TitledMetric } from './types.ts';

export const lineWidth = 120;

const cell = (
  overview: Overview,
  row: TitledMetric | undefined,
  system: string,
  write = meanInWords,
): string =>
  `${write(row, system)}${isBetter(row, system) ? ' *' : unrankedMark(overview, row, system)}`;

/** One line per row and system. The titles are wrapped into the width that the figures leave. */
export function faultTable(overview: Overview, rows: readonly TitledMetric[]): string[] {
  const { systems, table } = overview;
  const figures = aligned([
    ['', 'availability', 'downtime', 'p50 latency', 'p99 latency'],
    ...rows.flatMap((row) =>
      systems.map((system) => [
        plain(system),
        availabilityInWords(overview, row, system),
        cell(overview, ifDowntime(row), system, estimateInWords),
        ...latencyRows(table, row).map((one) => cell(overview, one, system)),
      ]),
    ),
  ]);
  const longest = (texts: readonly string[]): number =>
    Math.max(0, ...texts.map(({ length }) => length));
  const titles = rows.map(({ title }) => plain(capital(title)));
  const width = Math.min(longest(titles), Math.max(10, lineWidth - 3 - longest(figures)));
  const line = (title: string, at: number): string =>
    `  ${shorten(title, width).padEnd(width)} ${figures[at]}`;
  return [
    line('', 0),
    ...rows.flatMap((row, index) => {
      const [first = '', ...rest] = wrap(titles[index] ?? '', width);
      const notes = downtimeNotes(table, row, systems).join('; ');
      return [
        ...systems.map((_, at) =>
          line([first, rest.join(' ')][at] ?? '', 1 + index * systems.length + at),
        ),
        ...(notes === '' ? [] : wrap(plain(notes), lineWidth, '    ')),
      ];
    }),
  ];
}

/** The main costs of the whole run, with one line per system. Empty if none was measured. */
export function costTable(overview: Overview): string[] {
  const rows = costRows(overview.table).filter(({ metric }) => !/^(busiest|disk)/.test(metric));
  if (rows.length === 0) return [];
  return aligned([
    ['', ...rows.map((row) => costName(row, overview))],
    ...overview.systems.map((system) => [
      plain(system),
      ...rows.map((row) => cell(overview, row, system)),
    ]),
  ]);
}

export const regionTable = ({ systems, latencyByRegion }: Overview): string[] =>
  latencyByRegion
    ? aligned([[regionHead, ...systems], ...regionRows(systems, latencyByRegion)])
    : [];
