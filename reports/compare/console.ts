/**
 * The result of a comparison for a terminal: the verdicts, the systems over time, a table of the
 * faults, and the cost.
 */

import type { ComparedMetric } from '#packages/core/metrics/compare';
import { aligned } from '../kit/aligned.ts';
import { thresholdNote } from '../kit/availability-text.ts';
import { timeoutsInWords } from '../kit/setup-text.ts';
import { plain, plural } from '../kit/text.ts';
import { causeRows, dividedCosts, phaseTable } from './cause-rows.ts';
import { differingSettings, otherDifferences, stoppingNote } from './findings.ts';
import { regionHead, regionRows } from './regions.ts';
import { sparklines } from './sparklines.ts';
import {
  accessInWords,
  capital,
  consistencyInWords,
  costName,
  costRows,
  downtimeDifferences,
  endedEarly,
  episodeRows,
  estimateInWords,
  faultFreeCostRows,
  ifDowntime,
  intervalNote,
  isBetter,
  latencyRows,
  notCompared,
  overall,
  rankingWarnings,
  unmeasuredNote,
} from './text.ts';
import type { Overview } from './types.ts';

export interface CompareSummary extends Overview {
  readonly rounds: number;
  /** Why runs are not valid. */
  readonly notValid?: readonly string[];
  /** Path of the report. */
  readonly report: string;
  /** Why it ended before its last round. */
  readonly harnessFailure?: string;
}

/** More are in the report. */
const notValidMax = 4;

const cell = (row: ComparedMetric | undefined, system: string): string =>
  `${estimateInWords(row, system)}${isBetter(row, system) ? ' *' : ''}`;

/** One row per system, with the difference in downtime below the name of the fault. */
const faultTable = ({ systems, table }: Overview): string[][] => [
  ['fault, and difference in downtime', '', 'downtime', 'p50 latency', 'p99 latency', ''],
  ...episodeRows(table).flatMap((row) => {
    const labels = [
      capital(row.title),
      ...downtimeDifferences(table, row).map((text) => `  ${text}`),
    ];
    const lines = systems.map((system, at) => [
      labels[at] ?? '',
      system,
      ...[ifDowntime(row), ...latencyRows(table, row)].map((one) => cell(one, system)),
      accessInWords(table, row, system),
    ]);
    return [...lines, ...labels.slice(systems.length).map((label) => [label])];
  }),
];

const regionTable = ({ systems, latencyByRegion }: Overview): string[][] =>
  latencyByRegion ? [[regionHead, ...systems], ...regionRows(systems, latencyByRegion)] : [];

function costTable(overview: Overview): string[][] {
  const { systems, table } = overview;
  const rows = [...costRows(table), ...faultFreeCostRows(table)];
  return [
    ['throughput and cost', ...systems],
    ...rows.flatMap((row) => [
      [costName(row, overview), ...systems.map((system) => cell(row, system))],
      ...(dividedCosts(table).includes(row) ? causeRows(row, systems) : []).map(
        ([name, ...cells]) => [`  ${name}`, ...cells],
      ),
    ]),
  ];
}

/** Plain text, no trailing line break. */
export function compareSummary(comparison: CompareSummary): string {
  const { table, rounds, time, network, notValid = [], report, harnessFailure } = comparison;
  return [
    '',
    consistencyInWords(comparison),
    ...notValid.slice(0, notValidMax).map((why) => `  · ${why}`),
    ...(notValid.length > notValidMax ? [`  · and ${notValid.length - notValidMax} more`] : []),
    overall(comparison),
    ...otherDifferences(table),
    ...differingSettings(comparison),
    ...rankingWarnings(comparison),
    ...[
      sparklines(comparison),
      faultTable(comparison),
      phaseTable(comparison),
      regionTable(comparison),
      costTable(comparison),
    ].flatMap((rows) => (rows.length === 0 ? [] : ['', ...aligned(rows)])),
    '',
    ...notCompared(table),
    ...unmeasuredNote(table),
    `${intervalNote} * Significantly better.`,
    ...thresholdNote(comparison.outageThreshold),
    ...timeoutsInWords(comparison.timeouts),
    `${plural(rounds, 'round')} of ${time} s; ${network}.`,
    ...stoppingNote(comparison),
    ...(harnessFailure === undefined ? [] : [endedEarly(harnessFailure)]),
    `Report: ${report}`,
  ]
    .map(plain)
    .join('\n');
}
