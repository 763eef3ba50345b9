/** summary.md: the run on one page, for pull requests and job summaries. */

import { gapsOfRun } from '#packages/core/claim';
import {
  downtimeByAccess,
  downtimeText,
  loadText,
  readsAndWrites,
  runThresholdText,
  uptimeInWords,
} from '../kit/availability-text.ts';
import { claimHeads, claimTitle, evidenceText, statusText } from '../kit/claim-text.ts';
import { recoveryOf, showsAvailability } from '../kit/fault-name.ts';
import { firingInWords } from '../kit/fault-sentence.ts';
import { type LatencyTable, latencyTable } from '../kit/latency-table.ts';
import { hasLeaders } from '../kit/leaders.ts';
import { outcomesInWords } from '../kit/outcomes.ts';
import { regionLatencyTable } from '../kit/region-text.ts';
import {
  duration,
  grouped,
  plain,
  plural,
  printableLines,
  seconds,
  significant,
} from '../kit/text.ts';
import { headlineText } from '../verdict/headline.ts';
import { clientInWords, errorHeads, errorRows } from './client-text.ts';
import { harnessText, nodeCpuText, resourceHeads, resourceRows } from './resource-text.ts';
import type { Cause, EvidenceOperation, ReportAnomaly, ReportData } from './types.ts';

/** Escapes Markdown. */
export const md = (text: string): string =>
  plain(text)
    .replace(/[\\`*_[\]|~]/g, '\\$&')
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;');

/** The same for a list item that may have several lines. */
const mdLines = (text: string): string => printableLines(text).map(md).join('<br>');

type Align = 'left' | 'right';

/** Cells are Markdown already. */
export function table(
  heads: readonly (readonly [string, Align])[],
  rows: readonly (readonly string[])[],
): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [
    line(heads.map(([head]) => head)),
    line(heads.map(([, align]) => (align === 'right' ? '---:' : '---'))),
    ...rows.map(line),
  ].join('\n');
}

/** The text cannot close the fence, because its line breaks are escaped. */
export const fenced = (text: string): string => `\`\`\`\`sh\n${plain(text)}\n\`\`\`\``;

const runAgain = ({ command }: ReportData['test']): string[] =>
  command === undefined ? [] : ['Run it again:', fenced(command)];

/** The symptom, then the circumstances, then other findings. */
function causeLines({ kind }: ReportData['verdict'], { seen, under, also }: Cause): string {
  return [
    `- **${kind === 'violation' ? 'Seen' : 'Why'}**: ${mdLines(seen)}`,
    ...(under === '' ? [] : [`- **Meanwhile**: ${md(under)}`]),
    ...also.map((line) => `- ${mdLines(line)}`),
  ].join('\n');
}

function head({ verdict, test, cause, results }: ReportData): string[] {
  const sign = { valid: '✅', violation: '❌', unknown: '❔', 'not-recovered': '⚠️' }[verdict.kind];
  return [
    `# ${sign} ${md(headlineText(verdict))}`,
    `**${md(test.name)}**`,
    ...(test.claim === undefined ? [] : [`Guarantee: ${md(test.claim)}`]),
    cause === undefined
      ? verdict.why.map((line) => `- ${mdLines(line)}`).join('\n')
      : causeLines(verdict, cause),
    (results.evidence?.steps ?? [])
      .map(({ timeMs, text }, i) => `${i + 1}. ${seconds(timeMs)}: ${md(text)}`)
      .join('\n'),
    ...(cause === undefined ? [] : runAgain(test)),
  ].filter((part) => part !== '');
}

function facts({ results, test, durationMs }: ReportData): string {
  const { availability, leader, cost } = results;
  const isMeasured = showsAvailability(results);
  const per = (value: number | null): string => (value === null ? '–' : significant(value));
  const rows: (readonly [string, string])[] = [
    [
      'system, workload',
      `${md([results.system, results.systemVersion ?? []].flat().join(' '))}, ${md(results.workload)}`,
    ],
    ['nodes, clients', `${test.nodes.length}, ${grouped(test.clients)}`],
    ['duration, seed', `${duration(durationMs)}, ${results.seed}`],
    ['operations', outcomesInWords(results)],
    ...(results.client ? [['client', md(clientInWords(results.client))] as const] : []),
    ...(results.load ? [['throughput', loadText(results.load)] as const] : []),
    ['availability', isMeasured ? uptimeInWords(availability) : 'not observed'],
    ...readsAndWrites(isMeasured ? availability : undefined).map(
      ([name, own]) => [`availability of ${name}`, uptimeInWords(own)] as const,
    ),
    ['outage threshold', runThresholdText(availability)],
    [
      'leaders',
      !hasLeaders(leader)
        ? 'none reported'
        : [
            plural(leader.changes, 'change'),
            ...(leader.elections === null ? [] : [plural(leader.elections, 'election')]),
          ].join(', '),
    ],
    [
      'per successful operation',
      `${per(cost.messagesPerOp)} messages, ${per(cost.bytesPerOp)} bytes, ${per(cost.fsyncsPerOp)} fsyncs`,
    ],
  ];
  return table(
    [
      ['run', 'left'],
      ['', 'left'],
    ],
    rows,
  );
}

const operationRow = (op: EvidenceOperation): string[] => [
  String(op.index),
  op.impossible ? `**${md(op.text)}** (illegal)` : md(op.text),
  md(op.process),
  md(op.node),
  op.rawResponse === undefined ? op.outcome : `${op.outcome} (${md(op.rawResponse)})`,
  (op.startMs / 1000).toFixed(6),
  op.endMs === null ? 'unknown' : (op.endMs / 1000).toFixed(6),
];

function anomaly({ name, checker, explanation, operations }: ReportAnomaly): string[] {
  const heads = [
    ['line', 'right'],
    ['operation', 'left'],
    ['process', 'right'],
    ['node', 'left'],
    ['outcome', 'left'],
    ['invoked, s', 'right'],
    ['completed, s', 'right'],
  ] as const;
  return [
    `### ${md(name)} (found by ${md(checker)})`,
    explanation.split('\n').map(md).join('  \n'),
    ...(operations.length === 0 ? [] : [table(heads, operations.map(operationRow))]),
  ];
}

function faults({ results }: ReportData): string[] {
  if (results.faults.length === 0) return [];
  const rows = results.faults.map((fault) => {
    const { outcome } = fault;
    const measured = outcome.kind === 'installed';
    const split = downtimeByAccess(fault.availability);
    const note =
      'reason' in outcome
        ? `: ${mdLines(outcome.reason)}`
        : outcome.kind === 'failed'
          ? `: ${mdLines(outcome.error)}`
          : '';
    return [
      md(firingInWords(fault)),
      duration(fault.startMs),
      measured ? duration(fault.endMs - fault.startMs) : '–',
      `${outcome.kind}${note}`,
      measured ? duration(fault.timeToFirstOkMs) : '–',
      measured ? downtimeText(fault.unavailableMs, fault.availability) : '–',
      measured
        ? `${downtimeText(fault.lostMs, fault.availability)}${split === '' ? '' : ` (${split})`}`
        : '–',
      measured ? md(recoveryOf(fault, results)) : '–',
      measured ? duration(fault.degradedMs ?? null) : '–',
      measured ? duration(fault.catchUpMs ?? null) : '–',
    ];
  });
  const heads = [
    ['fault', 'left'],
    ['start', 'right'],
    ['lasted', 'right'],
    ['outcome', 'left'],
    ['first success', 'right'],
    ['longest outage', 'right'],
    ['downtime', 'right'],
    ['recovery', 'right'],
    ['slow tail', 'right'],
    ['catch-up', 'right'],
  ] as const;
  return ['## Faults', table(heads, rows)];
}

function errors({ results }: ReportData): string[] {
  const rows = errorRows(results.clientErrors).map((row) => row.map(md));
  const heads = errorHeads.map((head, i) => [head, i === 0 ? 'left' : 'right'] as const);
  return rows.length === 0 ? [] : ['## Most frequent client errors', table(heads, rows)];
}

function latency(title: string, { heads, rows }: LatencyTable): string[] {
  if (rows.length === 0) return [];
  const right = heads.map((name) => [name, 'right'] as const);
  const cells = rows.map(([f, ...figures]) => [md(f), ...figures]);
  return [`## ${title}`, table([['operation', 'left'], ...right], cells)];
}

function resourceUsage({ results: { resources, nodeCpu, harness } }: ReportData): string[] {
  const heads = [['', 'left'] as const, ...resourceHeads.map((name) => [name, 'right'] as const)];
  const parts = [
    ...(resources
      ? [
          table(
            heads,
            resourceRows(resources).map((row) => row.map(md)),
          ),
        ]
      : []),
    ...(nodeCpu ? [`${nodeCpuText(nodeCpu)}.`] : []),
    ...(harness ? [`${harnessText(harness)}.`] : []),
  ];
  return parts.length === 0 ? [] : ['## Resources', ...parts];
}

function claimsTable({ results: { claims = [] } }: ReportData): string[] {
  const gaps = gapsOfRun(claims);
  const rows = claims.map((one) =>
    [claimTitle(one), statusText(one, gaps), evidenceText(one)].map(md),
  );
  const heads = claimHeads.map((name) => [name, 'left'] as const);
  return rows.length === 0 ? [] : ['## Claims', table(heads, rows)];
}

function checkers(data: ReportData): string[] {
  const words = new Map<unknown, string>([
    [true, 'valid'],
    [false, '**violation**'],
  ]);
  const rows = data.checkers.map(({ name, valid, reason }) => [
    md(name),
    words.get(valid) ?? 'inconclusive',
    md(reason ?? ''),
  ]);
  return [
    '## Checkers',
    table(
      [
        ['checker', 'left'],
        ['verdict', 'left'],
        ['reason', 'left'],
      ],
      rows,
    ),
  ];
}

/** The summary as GitHub-flavoured Markdown. */
export function markdownSummary(data: ReportData): string {
  const { anomalies } = data;
  return [
    ...head(data),
    facts(data),
    ...(data.cause === undefined ? runAgain(data.test) : []),
    ...(anomalies.length === 0 ? [] : ['## Anomalies', ...anomalies.slice(0, 3).flatMap(anomaly)]),
    ...faults(data),
    ...errors(data),
    ...latency('Latency', latencyTable(data.results)),
    ...latency('Latency by region', regionLatencyTable(data.results)),
    ...resourceUsage(data),
    ...claimsTable(data),
    ...checkers(data),
    '',
  ].join('\n\n');
}
