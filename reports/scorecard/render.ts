/** A scorecard for the terminal, a pull request, a browser and CI. */

import { lineWidth } from '../compare/console-tables.ts';
import { renderPage } from '../kit/html.ts';
import { plain } from '../kit/text.ts';
import { wrap } from '../kit/wrap.ts';
import { type Case, junitSuite } from '../run/junit.ts';
import { fenced, md, table } from '../run/markdown.ts';
import {
  cellText,
  columnText,
  headlineOf,
  labelsOf,
  legend,
  regressionText,
  setupText,
} from './text.ts';
import { type Cell, cellAt, type Scorecard } from './types.ts';

/** Rows are printed as they arrive, so a column is as wide as its usual longest cell. */
const cellWidth = 33;

/** Returns the lines of a terminal's table: its head, and a function for each row. */
export function terminalTable(scenarios: readonly string[], systems: readonly string[]) {
  const labels = systems.map(labelsOf(systems));
  const nameWidth = Math.max('scenario'.length, ...scenarios.map(({ length }) => length));
  const line = (name: string, cells: readonly string[]): string => {
    const padded = cells.map((text, i) => text.padEnd(Math.max(cellWidth, labels[i]?.length ?? 0)));
    return plain(`  ${[name.padEnd(nameWidth), ...padded].join('  ')}`.trimEnd());
  };
  return {
    head: line('scenario', labels),
    row: (name: string, cells: readonly (Cell | undefined)[]): string =>
      line(name, cells.map(cellText)),
  };
}

/** The cells whose outcome needs an explanation, with equal reasons of one system joined. */
function notesOf(card: Scorecard): { readonly text: string; readonly replay?: string }[] {
  const label = labelsOf(card.systems);
  const notable = card.scorecard.filter(
    ({ outcome, failure }) => failure || (outcome !== 'unaffected' && outcome !== 'recovers'),
  );
  const groups = Map.groupBy(notable, ({ system, reason }) => `${system}\n${reason}`);
  return [...groups.values()].map((cells) => {
    const { system = '', reason = '', failure } = cells[0] ?? {};
    const text = `${label(system)}, ${cells.map(({ scenario }) => scenario).join(', ')}: ${reason}`;
    return { text, ...(failure && { replay: failure.replay }) };
  });
}

/** What follows the table on a terminal. */
export function scorecardSummary(card: Scorecard): string {
  const wrapped = (text: string): string[] => wrap(plain(text), lineWidth);
  const notes = notesOf(card).flatMap(({ text, replay }) => [
    ...wrap(plain(text), lineWidth - 4).map((line, i) => `  ${i === 0 ? '·' : ' '} ${line}`),
    ...(replay ? [`    replay: ${plain(replay)}`] : []),
  ]);
  return [
    ...(notes.length > 0 ? ['', ...notes] : []),
    '',
    ...[...card.findings, ...card.warnings].flatMap((text) => wrapped(text)),
    '',
    ...wrapped(`${legend} ${setupText(card)}.`),
    `Report: ${plain(card.report)}`,
  ].join('\n');
}

/** The table and its summary, for a terminal. */
export function scorecardText(card: Scorecard): string {
  const names = card.scenarios.map(({ name }) => name);
  const { head, row } = terminalTable(names, card.systems);
  const rows = names.map((name) =>
    row(
      name,
      card.systems.map((one) => cellAt(card, name, one)),
    ),
  );
  return [head, ...rows, scorecardSummary(card)].join('\n');
}

export function scorecardMarkdown(card: Scorecard): string {
  const { systems, scenarios, columns, command } = card;
  const label = labelsOf(systems);
  const cell = (scenario: string, system: string): string => {
    const found = cellAt(card, scenario, system);
    const isBad = found?.outcome === 'unsafe' || found?.outcome === 'down-until-healed';
    return isBad ? `**${md(cellText(found))}**` : md(cellText(found));
  };
  const list = (items: readonly string[]): string => items.map((one) => `- ${md(one)}`).join('\n');
  return `${[
    `# ${md(headlineOf(card))}`,
    ...[...card.findings, ...card.warnings].map(md),
    table(
      ['scenario', ...systems.map(label)].map((head) => [md(head), 'left'] as const),
      scenarios.map(({ name }) => [md(name), ...systems.map((system) => cell(name, system))]),
    ),
    md(legend),
    list(notesOf(card).map(({ text, replay }) => (replay ? `${text} Replay: ${replay}` : text))),
    '## What was compared',
    list([...columns.map((one) => `${one.system}: ${columnText(one)}`), setupText(card)]),
    ...(command === undefined ? [] : ['Run it again:', fenced(command)]),
  ]
    .filter(Boolean)
    .join('\n\n')}\n`;
}

export const scorecardHtml = (card: Scorecard): string =>
  renderPage({
    viewer: 'scorecard',
    title: headlineOf(card),
    heading: headlineOf(card),
    sentence: card.findings.join(' '),
    elsewhere: 'summary.md and results.json',
    data: new TextEncoder().encode(JSON.stringify(card)),
  });

/** Downtime is no failure, unless a stored scorecard has a better outcome. */
export function scorecardJunit(card: Scorecard, problems: readonly string[]): string {
  const isStored = (system: string): boolean =>
    card.columns.some((one) => one.system === system && one.storedIn !== undefined);
  const cases = card.scorecard.flatMap(({ system, scenario, outcome, failure, reason }): Case[] => {
    const name = `${system}: ${scenario}`;
    const lost = card.regressions.find((one) => one.system === system && one.scenario === scenario);
    const kind = outcome === 'not-tested' ? 'error' : 'failure';
    if (lost) return [{ kind, name, message: regressionText(lost), text: reason }];
    if (isStored(system) || outcome === 'not-tested') return [];
    if (failure) return [{ kind, name, message: reason, text: failure.replay }];
    return [{ kind: 'passed', name }];
  });
  const errors = problems.map(
    (message): Case => ({ kind: 'error', name: 'all runs', message, text: '' }),
  );
  return junitSuite(`dissent.scorecard.${card.systems.join('-')}`, [...cases, ...errors]);
}
