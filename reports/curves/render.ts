/** A sheet for the terminal, a pull request and a browser, and its verdicts for CI. */

import { exitCodes } from '#packages/core/errors';
import { aligned } from '../kit/aligned.ts';
import { renderPage } from '../kit/html.ts';
import { plain } from '../kit/text.ts';
import { type Case, junitSuite } from '../run/junit.ts';
import { fenced, table as markdownTable, md } from '../run/markdown.ts';
import type { Section, Sheet, SheetPage } from './sheet.ts';
import type { CheckedPart, Outcome } from './types.ts';

const tabulated = ({ sections }: Sheet) =>
  sections.flatMap(({ isDetail, table, ...section }: Section) =>
    table && !isDetail ? { ...section, table } : [],
  );

/** Plain text, no trailing line break. */
export const sheetText = (sheet: Sheet, report: string): string =>
  [
    '',
    sheet.headline,
    ...sheet.findings,
    ...sheet.warnings.map((warning) => `  · ${warning}`),
    ...tabulated(sheet).flatMap(({ title, findings, table }) => [
      '',
      title,
      ...aligned([table.heads, ...table.rows]),
      ...findings,
    ]),
    '',
    `${sheet.setup}.`,
    ...sheet.notes,
    `Report: ${report}`,
  ]
    .map(plain)
    .join('\n');

export const sheetMarkdown = (sheet: Sheet): string =>
  [
    `# ${md(sheet.headline)}`,
    ...[...sheet.warnings, ...sheet.findings].map(md),
    ...tabulated(sheet).flatMap(({ title, findings, table }) => [
      `## ${md(title)}`,
      markdownTable(
        table.heads.map((head) => [md(head), 'left'] as const),
        table.rows.map((row) => row.map(md)),
      ),
      ...findings.map(md),
    ]),
    md([`${sheet.setup}.`, ...sheet.notes].join(' ')),
    ...(sheet.command === undefined ? [] : ['Run it again:', fenced(sheet.command)]),
    '',
  ].join('\n\n');

export const sheetHtml = (page: SheetPage): string =>
  renderPage({
    viewer: 'curves',
    title: page.sheet.headline,
    heading: page.sheet.headline,
    sentence: page.sheet.findings.join(' '),
    elsewhere:
      page.elsewhere ?? (page.csv === undefined ? 'summary.md' : 'results.json and results.csv'),
    data: new TextEncoder().encode(JSON.stringify(page)),
  });

/** Differences between systems are not failures. */
export function partsJunit(
  { systems, isIncomplete }: Outcome,
  parts: readonly CheckedPart[],
): string {
  const cases = parts.map(({ name, valid, exitCode, reasons }): Case => {
    if (exitCode === exitCodes.valid) return { kind: 'passed', name };
    const kind = valid === false ? 'failure' : 'error';
    return { kind, name, message: reasons[0] ?? 'not valid', text: reasons.join('\n') };
  });
  if (isIncomplete)
    cases.push({
      kind: 'error',
      name: 'all runs',
      message: 'not all runs have finished',
      text: '',
    });
  return junitSuite(`dissent.compare.${systems.join('-')}`, cases);
}
