/**
 * The tables of a comparison's first screen: availability, downtime and latency under each fault,
 * and the cost per operation.
 */

import { wholeRun } from '#packages/core/metrics/episodes';
import { thresholdNote } from '../../kit/availability-text.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import { causeTables, faultNotes, phaseTable } from '../cause-rows.ts';
import { stoppingNote } from '../findings.ts';
import { regionHead, regionRows } from '../regions.ts';
import {
  accessNotes,
  availabilityInWords,
  capital,
  costName,
  costRows,
  downtimeDifferences,
  downtimeRows,
  episodeRows,
  estimateInWords,
  faultFreeCostRows,
  ifDowntime,
  intervalNote,
  isBetter,
  latencyRows,
  mainRows,
  markedEstimate,
  unmeasuredNote,
  unrankedNote,
} from '../text.ts';
import type { CompareReportData, TitledMetric } from '../types.ts';
import { drawBar, phaseKeys } from './bars.ts';

const estimate = (
  data: CompareReportData,
  row: TitledMetric | undefined,
  system: string,
): HTMLElement =>
  isBetter(row, system)
    ? h('b', { class: 'better' }, estimateInWords(row, system))
    : h('span', {}, markedEstimate(data, row, system));

const differences = (all: readonly TitledMetric[], row: TitledMetric): HTMLElement[] =>
  downtimeDifferences(all, row).map((text, at) => {
    const isClear = downtimeRows(all, row)[at]?.verdict.kind === 'larger-than-noise';
    return h('small', isClear ? { class: 'clear' } : {}, capital(text));
  });

/** A line for each system, in the same order in every cell of a row. */
const lines = (systems: readonly string[], line: (system: string) => Child[]): HTMLElement =>
  h('div', { class: 'lines' }, ...systems.map((system) => h('div', {}, ...line(system))));

export function faultTable(data: CompareReportData): HTMLElement {
  const { systems, table: all } = data;
  const rows = episodeRows(all);
  const bars = mainRows(all).flatMap(({ values }) => Object.values(values));
  // One wide interval must not shrink all bars.
  const most = Math.max(1, ...bars.map((one) => 1.25 * (one?.mean ?? 0)));
  return h(
    'section',
    { id: 'main-figures' },
    table(
      'Availability, downtime and latency from each fault to the next',
      [
        { head: 'fault, and difference in downtime' },
        { head: 'system' },
        { head: 'downtime' },
        { head: 'availability', number: true },
        { head: 'p50 latency', number: true },
        { head: 'p99 latency', number: true },
      ],
      rows.map((row) => ({
        cells: [
          h(
            'div',
            {},
            row.fault === wholeRun ? h('b', {}, 'The whole run') : capital(row.title),
            ...differences(all, row),
            ...accessNotes(all, row, systems).map((text) => h('small', {}, text)),
          ),
          lines(systems, (system) => [systemName(systems, system)]),
          lines(systems, (system) => [
            drawBar(ifDowntime(row)?.values[system], most),
            estimate(data, ifDowntime(row), system),
          ]),
          lines(systems, (system) => [availabilityInWords(data, row, system)]),
          ...latencyRows(all, row).map((one) =>
            lines(systems, (system) => [estimate(data, one, system)]),
          ),
        ],
      })),
    ),
    phaseKeys(bars),
    ...[...unrankedNote(data), ...faultNotes(data), ...(data.legend ?? [])].map((text) =>
      h('p', { class: 'note' }, text),
    ),
  );
}

export const regionTable = ({ systems, latencyByRegion }: CompareReportData): HTMLElement =>
  h(
    'section',
    { id: 'regions' },
    h('h2', {}, 'Regions'),
    table(
      regionHead,
      [
        { head: 'region of the client, and operation' },
        ...systems.map((system) => ({ head: systemName(systems, system), number: true })),
      ],
      regionRows(systems, latencyByRegion).map((cells) => ({ cells })),
    ),
  );

export function costTable(data: CompareReportData): HTMLElement {
  const { systems, table: all } = data;
  const rows = [...costRows(all), ...faultFreeCostRows(all)];
  const silent = systems.filter(
    (system) => !rows.some(({ metric, values }) => metric !== 'throughput' && values[system]),
  );
  return h(
    'section',
    { id: 'cost' },
    table(
      'Throughput and cost',
      [
        { head: 'metric' },
        ...systems.map((system) => ({ head: systemName(systems, system), number: true })),
      ],
      rows.map((row) => ({
        cells: [costName(row, data), ...systems.map((system) => estimate(data, row, system))],
      })),
    ),
    h(
      'p',
      { class: 'note' },
      `${intervalNote.replace(' %', '\u00a0%')} `,
      h('b', { class: 'better' }, 'Highlighted'),
      ' values are significantly better.',
      ...[
        ...thresholdNote(data.outageThreshold),
        ...unmeasuredNote(all),
        ...stoppingNote(data),
      ].map((text) => ` ${text}`),
      silent.length === 0 ? null : ` No cost counters from ${silent.join(', ')}.`,
    ),
  );
}

/** Empty if neither phases nor causes are known. */
export function causeSections(data: CompareReportData): HTMLElement[] {
  const { systems } = data;
  const [phaseHeads, ...phaseRows] = phaseTable(data);
  const tables = [
    ...(phaseHeads === undefined
      ? []
      : [
          table(
            'Downtime by phase',
            phaseHeads.map((head, at) => ({
              head: ['fault', 'system'][at] ?? head,
              number: at > 1,
            })),
            phaseRows.map((cells) => ({ cells })),
          ),
        ]),
    ...causeTables(data).map(([name, rows]) =>
      table(
        capital(name),
        [
          { head: name.startsWith('fsyncs') ? 'cause' : 'type' },
          ...systems.map((system) => ({ head: systemName(systems, system), number: true })),
        ],
        rows.map((cells) => ({ cells })),
      ),
    ),
  ];
  return tables.map((one, at) => h('section', at === 0 && phaseHeads ? { id: 'phases' } : {}, one));
}
