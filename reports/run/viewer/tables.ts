/** Faults, latencies, checkers, cost and settings as tables. */

import type { FaultFigures, SuccessShares } from '#packages/core/metrics/types';
import { downtimeText, readsAndWrites } from '../../kit/availability-text.ts';
import { parametersOf, recoveryOf, showsOutages } from '../../kit/fault-name.ts';
import { latencyTable } from '../../kit/latency-table.ts';
import { hasLeaders } from '../../kit/leaders.ts';
import { regionLatencyTable } from '../../kit/region-text.ts';
import { duration, grouped, plural, significant } from '../../kit/text.ts';
import { type Child, h, reveal, type TableColumn, table } from '../../kit/viewer/dom.ts';
import type { NumberedFault } from '../../kit/viewer/fault-words.ts';
import type { TimeView } from '../../kit/viewer/time-view.ts';
import type { CheckerSummary, CornerRow, ReportData, UpgradedNode } from '../types.ts';
import { coverageTable } from './coverage.ts';

/** Empty if it took effect. */
function outcomeOf({ outcome }: FaultFigures): string {
  switch (outcome.kind) {
    case 'installed':
      return '';
    case 'skipped':
    case 'aborted':
      return `${outcome.kind}: ${outcome.reason}`;
    case 'failed':
      return `failed: ${outcome.error}`;
  }
}

/** Rows that are shown at first. */
const faultsMax = 50;

/** A button that shows the fault, with some time around it, in the charts. */
function showButton({ number, fault }: NumberedFault, view: TimeView): HTMLElement {
  const button = h(
    'button',
    { type: 'button', class: 'quiet', 'aria-label': `Show fault ${number} in the charts` },
    'show',
  );
  button.addEventListener('click', () => {
    const around = Math.max(200, (fault.endMs - fault.startMs) * 0.35);
    view.show(fault.startMs - around, fault.endMs + (fault.recoveryMs ?? 0) + around);
    view.moveCursor?.(fault.startMs);
    reveal(document.getElementById('timeline'));
  });
  return button;
}

/** Null if it did not happen before the next fault. */
const awaitedCell = (ms: number | null | undefined): Child =>
  ms === null ? h('span', { class: 'muted' }, 'not seen') : duration(ms ?? null);

const sharesInWords = ({ before, during, after }: SuccessShares): string =>
  [before, during, after]
    .map((share) => (share === null ? '–' : `${Math.floor(share * 100)}`))
    .join(' → ');

/** `100 → 62 → 99 %`, with a tooltip for each kind of operation. */
function sharesCell({ success, byOperation = {} }: FaultFigures): Child {
  if (success === undefined) return '';
  const title = Object.entries(byOperation)
    .map(([f, shares]) => `${f}: ${sharesInWords(shares)} %`)
    .join('\n');
  return h('span', { title, class: 'whole' }, `${sharesInWords(success)} %`);
}

function recoveryCell(fault: FaultFigures, results: ReportData['results']): Child {
  const text = recoveryOf(fault, results);
  return fault.recoveryMs === null && showsOutages(results) ? h('b', {}, text) : text;
}

const downtimeCell = ({ lostMs = null, availability }: FaultFigures): Child =>
  h(
    'span',
    {},
    downtimeText(lostMs, availability),
    ...readsAndWrites(availability).map(([name, own]) =>
      h('small', {}, `${name} ${downtimeText(own.lostMs, own)}`),
    ),
  );

function faultCells(one: NumberedFault, results: ReportData['results'], view: TimeView): Child[] {
  const { number, fault, words } = one;
  const measured = fault.outcome.kind === 'installed';
  // The sentence names the affected nodes, and a second list would look like another fault.
  const isRole = !fault.target.split(',').every((name) => fault.resolved.includes(name));
  const asked = [fault.kind, isRole ? `target ${fault.target}` : '', parametersOf(fault)].filter(
    Boolean,
  );
  const notes = [asked.join(', '), outcomeOf(fault)].filter((note) => note !== '');
  const kind = h('span', {}, h('b', {}, words), ...notes.map((note) => h('small', {}, note)));
  return [
    String(number),
    kind,
    duration(fault.startMs),
    measured ? duration(fault.endMs - fault.startMs) : '',
    measured ? duration(fault.detectionMs ?? null) : '',
    measured ? duration(fault.timeToFirstOkMs) : '',
    measured ? downtimeText(fault.unavailableMs, fault.availability) : '',
    measured ? downtimeCell(fault) : '',
    measured ? recoveryCell(fault, results) : '',
    measured ? awaitedCell(fault.degradedMs) : '',
    measured ? awaitedCell(fault.catchUpMs) : '',
    measured ? sharesCell(fault) : '',
    measured ? showButton(one, view) : null,
  ];
}

const faultColumns: readonly TableColumn[] = [
  { head: '#', number: true },
  {
    head: 'fault',
    title: 'the affected nodes; for a partition, those left without a majority',
  },
  { head: 'start', number: true },
  { head: 'lasted', number: true },
  {
    head: 'noticed',
    number: true,
    title: 'from its start until a node sought leadership; a dash: none did, or none needed to',
  },
  {
    head: 'first success',
    number: true,
    title: 'from its start to the first success of an operation invoked after it',
  },
  {
    head: 'longest outage',
    number: true,
    title: 'the longest interval without a response, until the next fault',
  },
  {
    head: 'downtime',
    number: true,
    title: 'the total length of all outages, from its start to the next fault',
  },
  {
    head: 'recovery',
    number: true,
    title: 'from healing until every node served again, except those that were permanently lost',
  },
  {
    head: 'slow tail',
    number: true,
    title: 'from healing until latency was within 1.5 times of before',
  },
  {
    head: 'catch-up',
    number: true,
    title: 'from healing until the affected nodes had caught up',
  },
  {
    head: 'succeeded',
    number: true,
    title:
      'fraction of operations that succeeded before, during and after; hover for each kind of operation',
  },
  { head: '' },
];

export function faultsSection(
  data: ReportData,
  faults: readonly NumberedFault[],
  view: TimeView,
): HTMLElement {
  const section = h('section', { id: 'faults' }, h('h2', {}, 'Faults'));
  if (faults.length === 0) {
    section.append(h('p', {}, 'No fault was planned.'));
    return section;
  }
  section.append(h('div', {}, faultsTable(faults.slice(0, faultsMax), data.results, view)));
  const left = faults.length - faultsMax;
  if (left > 0)
    section.append(allButton(section, left, () => faultsTable(faults, data.results, view)));
  section.append(coverageTable(data) ?? '');
  return section;
}

const faultsTable = (
  faults: readonly NumberedFault[],
  results: ReportData['results'],
  view: TimeView,
): HTMLElement =>
  table(
    'Every scheduled fault and its impact on clients',
    faultColumns,
    faults.map((one) => ({
      cells: faultCells(one, results, view),
      ...(one.fault.outcome.kind === 'installed' ? {} : { mark: 'inactive' }),
    })),
  );

/** Replaces the first rows with all faults. */
function allButton(section: HTMLElement, left: number, wholeTable: () => HTMLElement): HTMLElement {
  const button = h(
    'button',
    { type: 'button', class: 'quiet' },
    `Show ${plural(left, 'more fault')}`,
  );
  button.addEventListener('click', () => {
    section.querySelector('.scroll')?.replaceWith(wholeTable());
    button.remove();
  });
  return button;
}

export function latencySection({ results }: ReportData): HTMLElement {
  const { heads, rows: all } = latencyTable(results);
  const rows = all.map(([f, ...figures]) => ({ cells: [h('b', {}, f), ...figures] }));
  return h(
    'section',
    { id: 'latency' },
    h('h2', {}, 'Latency'),
    rows.length === 0
      ? h('p', {}, 'No operation succeeded.')
      : table(
          'Exact latency of successful operations; a dash means too few samples, and corrected rows account for coordinated omission',
          [{ head: 'operation' }, ...heads.map((head) => ({ head, number: true }))],
          rows,
        ),
  );
}

export function regionsSection({ results }: ReportData): HTMLElement | null {
  const { heads, rows } = regionLatencyTable(results);
  if (rows.length === 0) return null;
  return h(
    'section',
    { id: 'regions' },
    h('h2', {}, 'Latency by region'),
    table(
      'Successful operations, by the region of their client',
      [{ head: 'region and operation' }, ...heads.map((head) => ({ head, number: true }))],
      rows.map(([name, ...figures]) => ({ cells: [h('b', {}, name), ...figures] })),
    ),
  );
}

const validWords = new Map<unknown, string>([
  [true, 'valid'],
  [false, 'violation'],
  ['unknown', 'inconclusive'],
]);

function checkerCells({ name, valid, reason, details }: CheckerSummary): Child[] {
  const word = validWords.get(valid) ?? 'inconclusive';
  return [
    h('b', {}, name),
    h('span', { class: `badge ${word === 'inconclusive' ? 'unknown' : word}` }, word),
    h(
      'div',
      {},
      reason === undefined ? null : h('div', {}, reason),
      h('small', {}, details.map(([key, value]) => `${key}: ${value}`).join(' · ')),
    ),
  ];
}

/** Collapsed, because there are about forty. */
const cornersTable = (corners: readonly CornerRow[]): HTMLElement =>
  h(
    'details',
    { class: 'corners', 'data-name': 'corners' },
    h(
      'summary',
      {},
      `Coverage points reached: ${corners.filter(({ times }) => times > 0).length} of ${corners.length}`,
    ),
    table(
      'Protocol states that tend to expose bugs; a point that was never reached is untested',
      [{ head: 'coverage point' }, { head: 'times', number: true }, { head: 'reached when' }],
      corners.map(({ name, times, meaning }) => ({
        cells: [h('b', {}, name), times === 0 ? 'never' : grouped(times), meaning],
        ...(times === 0 ? { mark: 'inactive' } : {}),
      })),
    ),
  );

export const checkersSection = ({ checkers, corners }: ReportData): HTMLElement =>
  h(
    'section',
    { id: 'checkers' },
    h('h2', {}, 'Checkers'),
    table(
      'Result of each checker',
      [{ head: 'checker' }, { head: 'verdict' }, { head: 'details' }],
      checkers.map((one) => ({ cells: checkerCells(one) })),
    ),
    ...(corners === undefined ? [] : [cornersTable(corners)]),
  );

export const assertionsSection = ({ assertions }: ReportData): HTMLElement | null =>
  assertions === undefined
    ? null
    : h(
        'section',
        { id: 'assertions' },
        h('h2', {}, 'Assertions'),
        table(
          'Assertions in the program under test',
          [{ head: 'claim' }, { head: 'assertion' }, { head: 'outcome' }],
          assertions.map(({ claim, message, came }) => ({ cells: [claim, message, came] })),
        ),
      );

const per = (value: number | null): string =>
  value === null ? 'not measured' : significant(value);

const counted = (value: number | null): string => (value === null ? 'not measured' : String(value));

export function costSection({ results }: ReportData): HTMLElement {
  const { cost, leader } = results;
  const rows: (readonly [string, string])[] = [
    ['messages per success', per(cost.messagesPerOp)],
    ['bytes per success', per(cost.bytesPerOp)],
    ['fsyncs per success', per(cost.fsyncsPerOp)],
    ['elections', counted(hasLeaders(leader) ? leader.elections : null)],
    ['leader changes', counted(hasLeaders(leader) ? leader.changes : null)],
  ];
  return h(
    'section',
    { id: 'cost' },
    h('h2', {}, 'Cost and leaders'),
    table(
      'Totals over all nodes',
      [{ head: '' }, { head: '', number: true }],
      rows.map((cells) => ({ cells })),
    ),
  );
}

const upgradesTable = (upgrades: readonly UpgradedNode[]): HTMLElement =>
  table(
    'Which nodes an upgrade restarted, and what changed',
    [{ head: 'node' }, { head: 'from', number: true }, { head: 'runs with' }],
    upgrades.map(({ node, fromMs, runs }) => ({
      cells: [h('b', {}, node), duration(fromMs), runs],
    })),
  );

/** Null if there are none. */
export function controlsSection({ controls, upgrades }: ReportData): HTMLElement | null {
  const entries = Object.entries(controls);
  if (entries.length === 0) return null;
  const list = entries.map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value)));
  return h(
    'section',
    { id: 'controls' },
    h('h2', {}, 'Settings'),
    h('p', { class: 'muted' }, 'Settings of the system in this run'),
    h('dl', { class: 'facts' }, ...list),
    ...(upgrades === undefined ? [] : [h('h3', {}, 'Upgrades'), upgradesTable(upgrades)]),
  );
}
