/** Renders a failover measurement for the terminal, summary.md and junit.xml. */

import { aligned } from '../kit/aligned.ts';
import { thresholdNote } from '../kit/availability-text.ts';
import { timeoutsInWords } from '../kit/setup-text.ts';
import { plain } from '../kit/text.ts';
import { type Case, junitSuite } from '../run/junit.ts';
import { fenced, md, table } from '../run/markdown.ts';
import {
  boundsNote,
  budgetInWords,
  columnsOf,
  impossibleInWords,
  measuredInWords,
} from './text.ts';
import type { FailoverResult } from './types.ts';

const headsOf = (result: FailoverResult): readonly string[] =>
  columnsOf(result).map(([head]) => head);

const cellsOf = (result: FailoverResult): readonly (readonly string[])[] =>
  result.rows.map((row) => columnsOf(result).map(([, cell]) => cell(row)));

/** Plain text, no trailing line break. */
export const failoverSummary = (result: FailoverResult): string =>
  [
    '',
    measuredInWords(result),
    '',
    ...aligned([headsOf(result), ...cellsOf(result)]),
    '',
    boundsNote,
    ...thresholdNote(result.outageThreshold),
    ...timeoutsInWords(result.timeouts),
    ...impossibleInWords(result),
    ...result.warnings,
    ...budgetInWords(result.budget),
    `Report: ${result.report}`,
  ]
    .map(plain)
    .join('\n');

export function failoverMarkdown(result: FailoverResult): string {
  const { systems, budget, warnings, command } = result;
  const notes = [...budgetInWords(budget), ...impossibleInWords(result), ...warnings];
  return [
    `# Failover of ${md(systems.join(' and '))}`,
    md(measuredInWords(result)),
    table(
      headsOf(result).map((head, at) => [head, at < 2 ? 'left' : 'right'] as const),
      cellsOf(result).map((cells) => cells.map(md)),
    ),
    md(boundsNote),
    ...thresholdNote(result.outageThreshold).map(md),
    ...timeoutsInWords(result.timeouts).map(md),
    ...(notes.length === 0 ? [] : [notes.map((note) => `- ${md(note)}`).join('\n')]),
    'Run it again:',
    fenced(command),
    '',
  ].join('\n\n');
}

/**
 * One test case per objective (SLO). Without objectives, one case reports whether anything was
 * measured.
 */
export function failoverJunit(result: FailoverResult): string {
  const { systems, budget, warnings, valid } = result;
  const cases = budget.map((one): Case => {
    const name = `${one.text}: ${one.system}, ${one.way}`;
    if (one.isKept === true) return { kind: 'passed', name };
    const text = budgetInWords([one]).join('');
    return {
      kind: one.isKept === false ? 'failure' : 'error',
      name,
      message: one.sentence,
      text,
    };
  });
  const hasFailure = cases.some(({ kind }) => kind !== 'passed');
  if (valid === true || hasFailure) {
    if (cases.length === 0) cases.push({ kind: 'passed', name: 'measured' });
  } else {
    const message = warnings[0] ?? 'nothing was measured';
    const kind = valid === false ? 'failure' : 'error';
    cases.push({ kind, name: 'measured', message, text: warnings.join('\n') });
  }
  return junitSuite(`dissent.failover.${systems.join('-')}`, cases, warnings);
}
