/** A comparison's junit.xml and summary.md, for CI and pull requests. */

import { thresholdNote } from '../kit/availability-text.ts';
import { timeoutsInWords } from '../kit/setup-text.ts';
import { type Case, junitSuite } from '../run/junit.ts';
import { fenced, md, table } from '../run/markdown.ts';
import { causeTables, faultNotes, phaseTable } from './cause-rows.ts';
import { differingSettings, otherDifferences, stoppingNote } from './findings.ts';
import { regionHead, regionRows } from './regions.ts';
import {
  availabilityInWords,
  capital,
  consistencyInWords,
  costName,
  costRows,
  describeDifference,
  downtimeDifferences,
  downtimeNote,
  episodeRows,
  errorNote,
  faultFreeCostRows,
  ifDowntime,
  intervalNote,
  latencyRows,
  markedEstimate,
  unmeasuredNote,
  unrankedNote,
} from './text.ts';
import type { CompareReportData } from './types.ts';

/**
 * One test case per run, which fails unless its exit code is 0. Differences between systems are not
 * failures.
 */
export function compareJunit(data: CompareReportData): string {
  const { systems, workload, rounds, headlines, warnings, valid: isValid } = data;
  const cases = rounds.flatMap(({ round, runs }) =>
    runs.map(({ system, exitCode, valid, reasons, durationMs: timeMs }): Case => {
      const name = `round ${round}: ${system}`;
      if (exitCode === 0 && valid === true) return { kind: 'passed', name, timeMs };
      const isFinding = valid === false || exitCode === 1 || exitCode === 3;
      const message = reasons[0] ?? 'the run is not valid';
      return {
        kind: isFinding ? 'failure' : 'error',
        name,
        timeMs,
        message,
        text: reasons.join('\n'),
      };
    }),
  );
  if (isValid !== true && cases.every(({ kind }) => kind === 'passed')) {
    const message = 'not all rounds were run';
    cases.push({ kind: 'error', name: 'all rounds', message, text: warnings.join('\n') });
  }
  return junitSuite(`dissent.compare.${systems.join('-')}.${workload}`, cases, [
    consistencyInWords(data),
    ...headlines,
    ...warnings,
  ]);
}

/** The content of the first screen, and the reasons of runs that are not valid. */
export function compareMarkdown(data: CompareReportData): string {
  const { systems, rounds, command, headlines, warnings } = data;
  const bad = rounds.flatMap(({ round, runs }) =>
    runs
      .filter(({ exitCode, valid }) => exitCode !== 0 || valid !== true)
      .map(({ system, reasons }) => `- round ${round}, ${md(system)}: ${md(reasons.join('; '))}`),
  );
  const right = systems.map((system) => [md(system), 'right'] as const);
  return [
    `# ${md(systems.join(' vs '))}`,
    `**${md(consistencyInWords(data))}**`,
    ...[headlines[0] ?? '', ...otherDifferences(data.table), ...differingSettings(data)].map(md),
    ...[...warnings, ...(data.legend ?? [])].map(md),
    table(
      [
        ['fault', 'left'],
        ['system', 'left'],
        ['availability', 'right'],
        ['downtime', 'right'],
        ['p50 latency', 'right'],
        ['p99 latency', 'right'],
        ['difference in downtime', 'left'],
      ],
      episodeRows(data.table).flatMap((row) =>
        systems.map((system, at) => {
          const note = downtimeNote(data.table, row, system);
          return [
            at === 0 ? md(capital(row.title)) : '',
            md(system),
            availabilityInWords(data, row, system),
            `${markedEstimate(data, ifDowntime(row), system)}${note === '' ? '' : ` (${note})`}`,
            ...latencyRows(data.table, row).map((one) => markedEstimate(data, one, system)),
            at === 0 ? md(downtimeDifferences(data.table, row).join('; ')) : '',
          ];
        }),
      ),
    ),
    ...[...unrankedNote(data), ...faultNotes(data)].map(md),
    ...plainTable(phaseTable(data)),
    table(
      [['metric', 'left'], ...right, ['difference', 'left']],
      [...costRows(data.table), ...faultFreeCostRows(data.table)].map((row) => [
        costName(row, data),
        ...systems.map((system) => markedEstimate(data, row, system)),
        md(describeDifference(row)),
      ]),
    ),
    ...unmeasuredNote(data.table),
    ...causeTables(data).flatMap(([name, rows]) => plainTable([[name, ...systems], ...rows])),
    ...plainTable([[regionHead, ...systems], ...regionRows(systems, data.latencyByRegion)]),
    `${intervalNote} ${errorNote} ${md(capital(data.network))}.`,
    ...stoppingNote(data).map(md),
    ...thresholdNote(data.outageThreshold).map(md),
    ...timeoutsInWords(data.timeouts).map(md),
    ...(bad.length === 0 ? [] : ['## Runs that are not valid', bad.join('\n')]),
    'Run it again:',
    fenced(command),
    '',
  ].join('\n\n');
}

/** Nothing without rows. */
function plainTable([head = [], ...rows]: readonly (readonly string[])[]): string[] {
  const heads = head.map((text, at) => [md(text), at === 0 ? 'left' : 'right'] as const);
  return rows.length === 0
    ? []
    : [
        table(
          heads,
          rows.map((row) => row.map(md)),
        ),
      ];
}
