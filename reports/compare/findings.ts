/** One sentence for each significant difference of the first screen, with what accounts for it. */

import { type ComparedMetric, isHeadline } from '#packages/core/metrics/compare';
import { faultFree, wholeRun } from '#packages/core/metrics/episodes';
import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { smallShare, undecidedRows } from '#packages/core/metrics/sequential';
import { untyped } from '#packages/core/metrics/traffic';
import { listed, plural, shorten } from '../kit/text.ts';
import { costCause } from './causes.ts';
import {
  downtimeCause,
  downtimeFindings,
  downtimeName,
  isSignificant,
  metricName,
  roughly,
  type Significant,
  siblingRow,
} from './text.ts';
import type { Overview, TitledMetric } from './types.ts';

const meanOf = (row: ComparedMetric | undefined, system: string): number =>
  row?.values[system]?.mean ?? Number.NaN;

function faultSentence(row: Significant): string {
  const { worse, better, difference } = row.verdict;
  return `When ${row.title}, ${worse} had ${roughly(row, difference.by)} more ${downtimeName(row)} than ${better}${downtimeCause(row)}.`;
}

/** More bytes may come from larger messages rather than from more of them. */
function sizeCause(table: readonly TitledMetric[], row: Significant): string | undefined {
  const { worse, better } = row.verdict;
  const counts = siblingRow(table, row, 'messagesPerOp');
  const [large, small] = [worse, better].map((name) => meanOf(row, name) / meanOf(counts, name));
  if (large === undefined || small === undefined) return undefined;
  if (!(large / small > meanOf(counts, worse) / meanOf(counts, better))) return undefined;
  return `, mostly because its messages are larger (${inWords('bytesPerOp', large)} against ${inWords('bytesPerOp', small)} on average)`;
}

function causeOf(table: readonly TitledMetric[], row: Significant): string {
  const { worse, better } = row.verdict;
  const [more, less] = [row.values[worse]?.parts, row.values[better]?.parts];
  const [rest = 0, otherRest = 0] = [more, less].map((parts) => parts?.[untyped.unexplained]);
  if (rest - otherRest > row.verdict.difference.by / 2)
    return `, mostly in an unexplained remainder (${inWords(row.metric, rest)} against ${inWords(row.metric, otherRest)})`;
  const bySize = row.metric === 'bytesPerOp' ? sizeCause(table, row) : undefined;
  return bySize ?? (more && less && costCause(row.metric, worse, more, less)) ?? '';
}

function headlineSentence(table: readonly TitledMetric[], row: Significant): string {
  const { worse, better } = row.verdict;
  const [own, other] = [worse, better].map((name) => {
    const bound = row.values[name]?.isLowerBound ? 'at least ' : '';
    return bound + inWords(row.metric, meanOf(row, name));
  });
  const scope = row.fault === faultFree ? 'Without faults, ' : '';
  const name = metricName(row);
  const values =
    metricWords[row.metric].better === 'fewer'
      ? `${row.metric === 'bytesPerOp' ? `sent ${own} per operation` : `had ${own} ${name}`} and ${better} ${other}`
      : `had a ${name} of ${own} and ${better} of ${other}`;
  return `${scope}${worse} ${values}${causeOf(table, row)}.`;
}

/** The whole run has other names for its latencies. */
const sameMetric = (row: ComparedMetric): string => row.metric.replace('During', '');

/**
 * A difference that shows in the whole run and without faults is stated once. The p99 latency is
 * the exception, because that of a whole run mostly measures its outages.
 */
function headlineSentences(table: readonly TitledMetric[]): string[] {
  const rows = table.filter(isHeadline).filter(isSignificant);
  const isRepeated = (row: Significant): boolean =>
    row.fault === wholeRun &&
    sameMetric(row) !== 'latencyP99Ms' &&
    rows.some(
      (one) =>
        one.fault === faultFree &&
        one.metric === sameMetric(row) &&
        one.verdict.better === row.verdict.better,
    );
  return rows.filter((row) => !isRepeated(row)).map((row) => headlineSentence(table, row));
}

/** All but the downtime of the whole run and its origin, which are the main result. */
export const otherDifferences = (table: readonly TitledMetric[]): string[] => [
  ...downtimeFindings(table).faults.map(faultSentence),
  ...headlineSentences(table),
];

/** More are in the report's table of settings. */
const settingsShown = 4;

/** The settings in which the systems differ. Timeouts come first, since they decide downtime. */
export function differingSettings({ systems, differences, timeouts }: Overview): string[] {
  const timeoutNames = Object.values(timeouts ?? {}).flatMap((own) =>
    own.map((one) => one.split('=')[0]),
  );
  const valuesOf = (name: string) => systems.flatMap((one) => differences?.[one]?.[name] ?? []);
  const names = [...new Set(systems.flatMap((one) => Object.keys(differences?.[one] ?? {})))]
    .filter((name) => new Set(valuesOf(name)).size > 1)
    .sort((a, b) => Number(timeoutNames.includes(b)) - Number(timeoutNames.includes(a)));
  const shown = names.slice(0, settingsShown).map((name) => {
    const values = systems.map(
      (one) => `${shorten(differences?.[one]?.[name] ?? 'unknown', 40)} in ${one}`,
    );
    return `${name} is ${listed(values)}`;
  });
  const more = names.length > shown.length ? [`${names.length - shown.length} more`] : [];
  const unknown =
    timeoutNames.length === 0 ? [] : systems.filter((one) => !timeouts?.[one]?.length);
  return [
    ...(names.length === 0 ? [] : [`Settings differ: ${[...shown, ...more].join('; ')}.`]),
    ...(unknown.length === 0 ? [] : [`The timeouts of ${listed(unknown)} are unknown.`]),
  ];
}

/** Why a comparison without `--rounds` stopped. */
export function stoppingNote({ stopping, table }: Overview): string[] {
  if (stopping === undefined || ['invalid', 'interrupted'].includes(stopping.reason)) return [];
  if (stopping.reason === 'decided')
    return [
      `Every difference is significant or known to be small (within ${smallShare * 100} %, or 100 ms of downtime).`,
    ];
  const limit = stopping.reason === 'budget' ? 'its time budget' : 'its last round';
  return [
    `The comparison reached ${limit} with ${plural(undecidedRows(table).length, 'difference')} undecided. To run more, set --rounds.`,
  ];
}
