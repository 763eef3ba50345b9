/** The summary at the end of a run, for a terminal. */

import { styleText } from 'node:util';
import { gapsOfRun, isExcused } from '#packages/core/claim';
import { aligned } from '../kit/aligned.ts';
import {
  downtimeByAccess,
  downtimeText,
  loadText,
  readsAndWrites,
  runThresholdText,
  uptimeInWords,
} from '../kit/availability-text.ts';
import { claimHeads, claimRows } from '../kit/claim-text.ts';
import { recoveryOf, showsAvailability } from '../kit/fault-name.ts';
import { firingInWords } from '../kit/fault-sentence.ts';
import { type LatencyTable, latencyTable } from '../kit/latency-table.ts';
import { hasLeaders } from '../kit/leaders.ts';
import { outcomesInWords } from '../kit/outcomes.ts';
import { regionLatencyTable } from '../kit/region-text.ts';
import { duration, grouped, plain, plural, printableLines, shorten } from '../kit/text.ts';
import { stepText } from '../verdict/steps.ts';
import { caveats, verdictOf } from '../verdict/verdict.ts';
import { clientInWords, errorHeads, errorRows } from './client-text.ts';
import { harnessText, nodeCpuText, resourceHeads, resourceRows } from './resource-text.ts';
import type { Results } from './results.ts';
import type { VerdictKind } from './types.ts';

export interface ConsoleOptions {
  /** Path of report.html, for the last line. */
  readonly report?: string;
  /** The replay command, shown unless the run is valid. */
  readonly replay?: string;
  /** System-specific summary lines. */
  readonly figures?: readonly string[];
  /**
   * Where the text will go: styled only if that is a terminal which shows colours. Default:
   * standard output.
   */
  readonly stream?: NodeJS.WritableStream;
}

/** Rows of faults; a long test has hundreds, and the verdict must not scroll away. */
const faultsMax = 40;

type Style = Parameters<typeof styleText>[0];

/** The maximum cell width, so that an overlong name cannot break the layout. */
const cellMax = 76;

const looks: Readonly<Record<VerdictKind, readonly [sign: string, style: Style]>> = {
  valid: ['✓', ['bold', 'green']],
  violation: ['✗', ['bold', 'red']],
  unknown: ['?', ['bold', 'yellow']],
  'not-recovered': ['!', ['bold', 'yellow']],
};

type Paint = (style: Style, text: string) => string;

/**
 * Columns as wide as their widest cell; the first is aligned left, the others right unless `left`
 * names them.
 */
function grid(
  rows: readonly (readonly string[])[],
  left: readonly number[],
  paint: Paint,
): string[] {
  const clean = rows.map((row) =>
    row.map((cell) => shorten(printableLines(cell)[0] ?? '', cellMax)),
  );
  const widths = (clean[0] ?? []).map((_, at) =>
    clean.reduce((widest, row) => Math.max(widest, row[at]?.length ?? 0), 0),
  );
  const line = (row: readonly string[]): string =>
    row
      .map((cell, at) =>
        left.includes(at) ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0),
      )
      .join('  ')
      .trimEnd();
  return clean.map((row, at) => `  ${at === 0 ? paint('dim', line(row)) : line(row)}`);
}

function faultsTable(results: Results, paint: Paint): string[] {
  const { faults } = results;
  if (faults.length === 0) return [];
  const shown = faults.slice(0, faultsMax);
  const rows = shown.map((fault) => {
    const { outcome } = fault;
    const common = [firingInWords(fault), duration(fault.startMs)];
    if ('reason' in outcome) return [...common, '', '', '', `${outcome.kind}: ${outcome.reason}`];
    if (outcome.kind === 'failed') return [...common, '', '', '', `failed: ${outcome.error}`];
    const figures = [
      duration(fault.timeToFirstOkMs),
      downtimeText(fault.lostMs ?? fault.unavailableMs, fault.availability),
    ];
    return [
      ...common,
      ...figures,
      recoveryOf(fault, results),
      downtimeByAccess(fault.availability),
    ];
  });
  const heads = ['fault', 'start', 'first ok', 'downtime', 'recovery', ''];
  const left = faults.length - shown.length;
  const more = left === 0 ? [] : [`  ${paint('dim', `and ${grouped(left)} more in the report`)}`];
  return ['', ...grid([heads, ...rows], [0, 5], paint), ...more];
}

/** Claims are the evidence for a pass, so after a failure only the excuses matter. */
function claimsTable({ claims = [], failure }: Results, paint: Paint): string[] {
  const rows = claimRows(failure ? claims.filter(isExcused) : claims, gapsOfRun(claims));
  const [head = '', ...lines] = aligned([claimHeads, ...rows]);
  return rows.length === 0 ? [] : ['', paint('dim', head), ...lines];
}

function errorsTable({ clientErrors }: Results, paint: Paint): string[] {
  const rows = errorRows(clientErrors);
  return rows.length === 0 ? [] : ['', ...grid([errorHeads, ...rows], [0], paint)];
}

function latencies(title: string, { heads, rows }: LatencyTable, paint: Paint): string[] {
  return rows.length === 0 ? [] : ['', ...grid([[title, ...heads], ...rows], [0], paint)];
}

const resourcesTable = ({ resources, nodeCpu, harness }: Results, paint: Paint): string[] => [
  ...(resources
    ? ['', ...grid([['resources', ...resourceHeads], ...resourceRows(resources)], [0], paint)]
    : []),
  ...(nodeCpu ? ['', `  ${nodeCpuText(nodeCpu)}`] : []),
  ...(harness ? ['', `  ${paint('dim', harnessText(harness))}`] : []),
];

/**
 * Possible causes of a violation other than the system, which an adapter's author should rule out
 * first.
 */
const causesOf = ({ checkers }: Results): readonly string[] =>
  Object.values(checkers).flatMap(({ valid, anomalies = [] }) =>
    valid === false ? (anomalies.find(({ cause }) => cause !== undefined)?.cause ?? []) : [],
  );

const ownFigures = ({ figures = [] }: ConsoleOptions, paint: Paint): string[] =>
  figures.length === 0 ? [] : ['', ...figures.map((line) => `  ${paint('dim', plain(line))}`)];

/** Empty if no node ever reported a role. */
function leadersOf({ leader }: Results): string {
  if (!hasLeaders(leader)) return '';
  const { changes, elections } = leader;
  const changed = plural(changes, 'leader change');
  return elections === null ? `; ${changed}` : `; ${changed}, ${plural(elections, 'election')}`;
}

/**
 * Without a line break at its end. Nothing from a history can reach the terminal as a control
 * character.
 */
export function consoleSummary(results: Results, options: ConsoleOptions = {}): string {
  const stream = options.stream ?? process.stdout;
  const paint: Paint = (style, text) => styleText(style, text, { stream });
  const { kind, word, sentence, why } = verdictOf(results);
  const [sign, style] = looks[kind];
  const { availability } = results;
  const steps = results.evidence?.steps ?? [];
  const lines = kind === 'valid' ? caveats(results) : [...why, ...causesOf(results)];
  const reasons = lines.map(
    (line) => `  ${paint(style, '·')} ${printableLines(line).join('\n    ')}`,
  );
  // A stall may begin after the time that availability covers.
  const scope = results.failure?.by === 'liveness' ? ' during the workload' : '';
  const isMeasured = showsAvailability(results);
  const uptime = isMeasured ? `; available ${uptimeInWords(availability)}${scope}` : '';
  return [
    '',
    `${paint(style, `${sign} ${word}:`)} ${plain(sentence)}`,
    ...reasons,
    ...(steps.length === 0 ? [] : ['', ...steps.map((step) => `  ${stepText(step)}`)]),
    '',
    `  ${outcomesInWords(results)}${uptime}${leadersOf(results)}`,
    ...readsAndWrites(isMeasured ? availability : undefined).map(
      ([name, own]) => `  ${name}: available ${uptimeInWords(own)}`,
    ),
    `  outage threshold ${runThresholdText(availability)}`,
    ...(results.load === undefined ? [] : [`  throughput ${loadText(results.load)}`]),
    ...(results.client === undefined ? [] : [`  client: ${clientInWords(results.client)}`]),
    ...faultsTable(results, paint),
    ...errorsTable(results, paint),
    ...latencies('latency', latencyTable(results), paint),
    ...latencies('latency by region', regionLatencyTable(results), paint),
    ...resourcesTable(results, paint),
    ...claimsTable(results, paint),
    ...ownFigures(options, paint),
    '',
    `  ${paint('dim', 'seed')} ${results.seed}`,
    ...(options.report === undefined
      ? []
      : [`  ${paint('dim', 'report')} ${plain(options.report)}`]),
    ...(options.replay === undefined || kind === 'valid'
      ? []
      : [`  ${paint('dim', 'replay')} ${plain(options.replay)}`]),
  ].join('\n');
}
