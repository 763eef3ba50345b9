/** The HTML report of `dissent isolation`. */

import { sheetHtml } from '../curves/render.ts';
import type { Cell, Section } from '../curves/sheet.ts';
import {
  anomaliesIn,
  anomalyTitle,
  caveat,
  cellText,
  headline,
  sqlLines,
  subjectOf,
  verdictText,
} from './text.ts';
import type { IsolationTable, MeasuredLevel, Witness } from './types.ts';

const anchorOf = ({ level }: MeasuredLevel, anomaly: string): string => `${level}-${anomaly}`;

function cellOf(level: MeasuredLevel, anomaly: string): Cell {
  const cell = level.cells[anomaly];
  const text = cellText(cell);
  if (cell?.status === 'observed')
    return { text, look: cell.isViolation ? 'bad' : 'unsure', anchor: anchorOf(level, anomaly) };
  return { text, look: 'muted', note: cell?.status === 'inconclusive' ? cell.reason : undefined };
}

function overview(measured: IsolationTable): Section {
  const row = (head: string, cell: (level: MeasuredLevel) => Cell) => [
    head,
    ...measured.levels.map(cell),
  ];
  return {
    id: 'table',
    title: 'Anomalies by isolation level',
    table: {
      isText: true,
      heads: ['anomaly', ...measured.levels.map(({ level }) => level)],
      rows: [
        ...anomaliesIn(measured).map((name) => row(anomalyTitle(name), (one) => cellOf(one, name))),
        row('guarantee', ({ guarantee }) => guarantee.join(', ')),
        row('verdict', (one) => ({
          text: verdictText(one),
          path: one.report,
          note: one.reasons.join('; '),
        })),
      ],
    },
    notes: ['An observed anomaly links to its witness, and a verdict to the report of its run.'],
  };
}

const witnessOf = (level: MeasuredLevel, anomaly: string, witness: Witness): Section => ({
  id: anchorOf(level, anomaly),
  title: `${level.level}: ${anomalyTitle(anomaly)}`,
  findings: witness.explanation.split('\n'),
  cards: witness.transactions.map((one) => ({
    title: `${one.name} ${one.outcome}`,
    lines: sqlLines(one).map((text) => ({ text, look: 'code' })),
  })),
});

export function renderIsolation(table: IsolationTable): string {
  const { levels, seed, systemOptions } = table;
  const options = Object.entries(systemOptions).flatMap(([name, value]) =>
    value === '' || name === 'url' ? [] : `${name}=${value}`,
  );
  const verdicts = levels.map(({ valid }) => valid);
  const witnesses = levels.flatMap((level) =>
    Object.entries(level.cells).flatMap(([anomaly, cell]) =>
      cell.status === 'observed' ? witnessOf(level, anomaly, cell.witness) : [],
    ),
  );
  return sheetHtml({
    elsewhere: 'isolation.json',
    sheet: {
      valid: !verdicts.includes(false) && (verdicts.includes('unknown') ? 'unknown' : true),
      setup: ['isolation', `seed ${seed}`, ...options].join(', '),
      word: subjectOf(table),
      headline: headline(table),
      warnings: [],
      findings: [],
      sections: [overview(table), ...witnesses],
      notes: [caveat],
      command: undefined,
    },
  });
}
