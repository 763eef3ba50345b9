/** The result of a comparison on one screen of a terminal. What does not fit is in the report. */

import { thresholdNote } from '../kit/availability-text.ts';
import { listed, plain, plural, printableLines, shorten } from '../kit/text.ts';
import { wrap } from '../kit/wrap.ts';
import { faultNotes } from './cause-rows.ts';
import { costTable, faultTable, lineWidth, regionTable } from './console-tables.ts';
import { differingSettings, otherDifferences, stoppingNote } from './findings.ts';
import { labelled, legendOf, relabeller } from './labelled.ts';
import {
  capital,
  consistencyInWords,
  downtimeRows,
  endedEarly,
  episodeRows,
  overall,
  rankingWarnings,
  soFarText,
  unrankedNote,
} from './text.ts';
import type { Overview, TitledMetric } from './types.ts';

export interface CompareSummary extends Overview {
  readonly rounds: number;
  /** Set while further rounds are running. */
  readonly plannedRounds?: number;
  /** Why runs are not valid. */
  readonly notValid?: readonly string[];
  /** Path of the report. */
  readonly report: string;
  /** Why it ended before its last round. */
  readonly harnessFailure?: string;
}

/** With the one or two lines that announce it, a comparison of two systems has at most 30 lines. */
const linesMax = (systems: number): number => 28 + 8 * Math.max(0, systems - 2);

const notValidMax = 2;

/** This many findings take precedence over the rows of the faults. */
const findingsMin = 3;

const paragraph = (text: string): string[] => wrap(plain(text), lineWidth);

/** A text of unbounded length, such as a node's error, on about two lines. */
const excerpt = (text: string): string[] =>
  paragraph(shorten(printableLines(text)[0] ?? '', 1.5 * lineWidth));

/** Why a run is not valid, on at most three lines. The cause often follows a list of rules. */
const reasonLines = (why: string): string[] =>
  wrap(plain(shorten(printableLines(why)[0] ?? '', 2.5 * lineWidth)), lineWidth - 4).map(
    (line, i) => `  ${i === 0 ? '·' : ' '} ${line}`,
  );

/** The parts of the summary that are dropped if it is too long. */
interface Optional {
  readonly findings: string[];
  /** The most important first. */
  readonly rows: TitledMetric[];
  readonly tables: string[][];
  readonly notes: string[];
}

/** The whole run comes first, then significant differences, and then the longest downtime. */
function byImportance(table: readonly TitledMetric[]): TitledMetric[] {
  const rows = episodeRows(table);
  const differs = (row: TitledMetric): number =>
    Number(downtimeRows(table, row).some(({ verdict }) => verdict.kind === 'larger-than-noise'));
  const downtime = ({ isMain, values }: TitledMetric): number =>
    isMain ? Math.max(...Object.values(values).map((one) => one?.mean ?? 0)) : -1;
  return [
    ...rows.slice(0, 1),
    ...rows.slice(1).sort((a, b) => differs(b) - differs(a) || downtime(b) - downtime(a)),
  ];
}

function verdictLines(comparison: CompareSummary): string[] {
  const { notValid = [], harnessFailure } = comparison;
  return [
    ...(comparison.plannedRounds === undefined ? [] : paragraph(soFarText(comparison))),
    ...paragraph(consistencyInWords(comparison)),
    ...notValid.slice(0, notValidMax).flatMap(reasonLines),
    ...(notValid.length > notValidMax ? [`  · and ${notValid.length - notValidMax} more`] : []),
    ...(harnessFailure === undefined
      ? []
      : printableLines(endedEarly(harnessFailure)).flatMap(paragraph)),
    ...[overall(comparison), ...rankingWarnings(comparison)].flatMap(paragraph),
  ];
}

function layOut(comparison: CompareSummary, shown: Optional): string[] {
  const { table, rounds, time, network, report } = comparison;
  const rows = episodeRows(table);
  const omitted = Object.entries({
    'more difference': otherDifferences(table).length - shown.findings.length,
    'more row': rows.length - shown.rows.length,
  }).flatMap(([what, count]) => (count === 0 ? [] : plural(count, what)));
  const notes = [
    ...unrankedNote(comparison),
    ...thresholdNote(comparison.outageThreshold),
    `${shorten(capital(network), lineWidth)}.`,
    ...stoppingNote(comparison),
    ...(omitted.length === 0 ? [] : [`The report has ${listed(omitted)}.`]),
  ];
  const faults = faultTable(
    comparison,
    rows.filter((row) => shown.rows.includes(row)),
  );
  const lines = [
    '',
    ...verdictLines(comparison),
    ...shown.findings.flatMap(paragraph),
    ...differingSettings(comparison).flatMap(excerpt),
    ...[faults, ...shown.tables].flatMap((own) => (own.length < 2 ? [] : ['', ...own])),
    '',
    ...shown.notes,
    rounds === 1
      ? `1 round of ${time} s.`
      : `Means of ${rounds} rounds of ${time} s; ± is their 95 % confidence interval, and * marks the significantly better one.`,
    ...paragraph(notes.join(' ')),
  ];
  // The path stays whole, so that it can be opened.
  return [...lines.map((line) => shorten(plain(line), lineWidth)), plain(`Report: ${report}`)];
}

/** Drops the least important part. Returns false if only the essentials are left. */
function dropPart({ findings, rows, tables, notes }: Optional): boolean {
  const minimums = [
    [tables, 0],
    [findings, findingsMin],
    [rows, 1],
    [findings, 0],
    [notes, 0],
  ] as const;
  return minimums.find(([parts, least]) => parts.length > least)?.[0].pop() !== undefined;
}

/** Plain text, no trailing line break. */
export function compareSummary(given: CompareSummary): string {
  const { systems, notValid = [] } = given;
  const comparison = { ...labelled(given), notValid: notValid.map(relabeller(systems)) };
  const { table } = comparison;
  const shown: Optional = {
    findings: otherDifferences(table),
    rows: byImportance(table),
    tables: [regionTable(comparison), costTable(comparison)],
    notes: [...legendOf(systems), ...faultNotes(comparison).flatMap(excerpt)],
  };
  let lines = layOut(comparison, shown);
  while (lines.length > linesMax(systems.length) && dropPart(shown))
    lines = layOut(comparison, shown);
  return lines.join('\n');
}
