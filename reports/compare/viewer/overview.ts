/**
 * The tables of a comparison's first screen: availability, downtime and latency under each fault,
 * and the cost per operation.
 */

import { wholeRun } from '#packages/core/metrics/episodes';
import { thresholdNote } from '../../kit/availability-text.ts';
import { rangeText } from '../../kit/viewer/address.ts';
import { below } from '../../kit/viewer/below.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import { causeTables, faultNotes, phaseTable } from '../cause-rows.ts';
import { stoppingNote } from '../findings.ts';
import { regionHead, regionRows } from '../regions.ts';
import {
  availabilityInWords,
  capital,
  costName,
  costRows,
  downtimeDifferences,
  downtimeNotes,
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

/** A link to a fault shows this much of the run before and after it. */
const aroundMs = 2000;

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
  h(
    'div',
    { class: 'lines' },
    ...systems.map((system, at) =>
      h('div', { class: `system-${at}`, 'data-system': system }, ...line(system)),
    ),
  );

/** A system's name, as a link to its first run with the row's fault, zoomed to that fault. */
function runLink({ systems, rounds }: CompareReportData, row: TitledMetric, system: string): Child {
  const own = rounds.flatMap(({ runs }) => runs.filter((run) => run.system === system));
  const [hit] = own.flatMap((run) =>
    run.faults
      .filter(({ kind, outcome }) => kind === row.fault && outcome.kind === 'installed')
      .sort((a, b) => Number(row.role.includes(b.target)) - Number(row.role.includes(a.target)))
      .map((fault) => ({ run, fault })),
  );
  const run = hit?.run ?? own[0];
  if (run === undefined) return systemName(systems, system);
  const time =
    hit && `#time=${rangeText(hit.fault.startMs - aroundMs, hit.fault.endMs + aroundMs)}`;
  const link = { href: below(run.report) + (time ?? ''), title: 'The report of one of these runs' };
  return h('a', link, systemName(systems, system));
}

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
            ...downtimeNotes(all, row, systems).map((text) => h('small', {}, text)),
          ),
          lines(systems, (system) => [runLink(data, row, system)]),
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
