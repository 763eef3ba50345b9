/** A sheet for the terminal, a pull request and a browser, and its verdicts for CI. */

import { exitCodes } from '#packages/core/errors';
import { aligned } from '../kit/aligned.ts';
import { renderPage } from '../kit/html.ts';
import { plain } from '../kit/text.ts';
import { type Case, junitSuite } from '../run/junit.ts';
import { fenced, table as markdownTable, md } from '../run/markdown.ts';
import type { Card, Cell, Section, Sheet, SheetPage, Table } from './sheet.ts';
import type { CheckedPart, Outcome } from './types.ts';

function cellText(cell: Cell): string {
  if (typeof cell === 'string') return cell;
  if (!('text' in cell)) return cell.map(cellText).join(', ') || '–';
  return cell.note ? `${cell.text} (${cell.note})` : cell.text;
}

const titleOf = ({ word, headline }: Sheet): string => (word ? `${word}: ${headline}` : headline);

const printed = ({ sections }: Sheet): Section[] =>
  sections.filter(({ isDetail, table, cards }) => !isDetail && (table ?? cards));

const rowsOf = ({ rows }: Table): string[][] => rows.map((row) => row.map(cellText));

const tableMarkdown = (table: Table): string =>
  markdownTable(
    table.heads.map((head) => [md(head), 'left'] as const),
    rowsOf(table).map((row) => row.map(md)),
  );

const cardMarkdown = ({ title, evidence = [], lines, command }: Card): string[] => [
  `### ${md(title)}`,
  // No text can end an indented block, as it could a fence.
  ...(evidence.length === 0 ? [] : [evidence.map((line) => `    ${plain(line)}`).join('\n')]),
  lines.map((line) => `- ${md(cellText(line))}`).join('\n'),
  ...(command === undefined ? [] : [fenced(command)]),
];

/** Plain text, no trailing line break. */
export const sheetText = (sheet: Sheet, report: string): string =>
  [
    '',
    sheet.headline,
    ...sheet.findings,
    ...sheet.warnings.map((warning) => `  · ${warning}`),
    ...printed(sheet).flatMap(({ title, findings = [], table }) => [
      '',
      title,
      ...(table ? aligned([table.heads, ...rowsOf(table)]) : []),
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
    `# ${md(titleOf(sheet))}`,
    ...[...sheet.warnings, ...sheet.findings].map(md),
    ...printed(sheet).flatMap(({ title, findings = [], cards = [], table, notes = [] }) => [
      `## ${md(title)}`,
      ...(table ? [tableMarkdown(table)] : []),
      ...cards.flatMap(cardMarkdown),
      ...[...findings, ...notes].map(md),
    ]),
    md([`${sheet.setup}.`, ...sheet.notes].join(' ')),
    ...(sheet.command === undefined ? [] : ['Run it again:', fenced(sheet.command)]),
    '',
  ].join('\n\n');

export const sheetHtml = (page: SheetPage): string =>
  renderPage({
    viewer: 'curves',
    title: titleOf(page.sheet),
    heading: titleOf(page.sheet),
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
