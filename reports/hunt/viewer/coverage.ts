/** The sections of a hunt's report on what was and was not tested. */

import { counterTable } from '../../campaign/viewer/hunts.ts';
import { grouped } from '../../kit/text.ts';
import { coverageCurves } from '../../kit/viewer/coverage-curves.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import {
  countersOf,
  countersTitle,
  coveredText,
  crashPointsTitle,
  dimensionsOf,
  omittedTexts,
} from '../coverage.ts';
import { depthTexts } from '../depth.ts';
import type { HuntReportData, SeedRow } from '../types.ts';

const list = (texts: readonly string[], tone = ''): Child =>
  texts.length === 0
    ? h('span', { class: 'none' }, '–')
    : h('ul', { class: `values ${tone}` }, ...texts.map((text) => h('li', {}, text)));

const counted = (all: readonly (readonly [string, number])[]): Child =>
  list(all.map(([value, count]) => `${value} (${grouped(count)})`));

/** Crash points and coverage points are too many for a cell, and have tables of their own. */
function dimensionTable(data: HuntReportData): HTMLElement {
  const rows = dimensionsOf(data)
    .filter(({ title }) => title !== crashPointsTitle && title !== countersTitle)
    .map((one) => ({
      cells: [
        h('b', {}, one.title),
        coveredText(one),
        list(one.untested, 'never'),
        counted(one.covered),
      ],
    }));
  const heads = ['dimension', 'covered', 'not tested', 'tested, with the number of tests'];
  const caption = 'Only conclusive tests count, and only faults that took effect';
  return table(
    caption,
    heads.map((head) => ({ head, number: head === 'covered' })),
    rows,
  );
}

function crashPointTable({ crashPoints = [] }: HuntReportData): Child {
  if (crashPoints.length === 0) return null;
  const rows = crashPoints
    .toSorted((a, b) => a.seen - b.seen)
    .map(({ name, seen, faults, covered }) => {
      const missing = faults.filter((fault) => !covered.includes(fault));
      return { cells: [h('code', {}, name), grouped(seen), list(missing, 'never'), list(covered)] };
    });
  const heads = ['event', 'seen', 'not injected', 'injected'];
  const columns = heads.map((head) => ({ head, number: head === 'seen' }));
  return h(
    'details',
    { id: 'crash-points' },
    h('summary', {}, `Crash points: the faults at ${grouped(crashPoints.length)} observed events`),
    table('Rarest first', columns, rows),
  );
}

function depthList(data: HuntReportData): Child {
  const items = depthTexts(data).map((text) => h('li', {}, text));
  return items.length === 0
    ? null
    : h('div', { id: 'protocol' }, h('h3', {}, 'Protocol'), h('ul', {}, ...items));
}

export function coverageSection(data: HuntReportData): HTMLElement {
  const { system, guidance = [] } = data;
  const counters = countersOf(data)
    .toSorted(([, a], [, b]) => a - b)
    .map(([name, count]) => ({ name, counts: { [system]: count } }));
  const curves = guidance.map(({ curve }) => ({ system: 0, points: curve }));
  return h(
    'section',
    { id: 'tested' },
    h('h2', {}, 'Coverage'),
    data.tested === undefined ? null : dimensionTable(data),
    ...omittedTexts(data).map((text) => h('p', { class: 'note' }, `Not used: ${text}.`)),
    depthList(data),
    crashPointTable(data),
    curves.length === 0 ? null : coverageCurves(curves, 'Features reached over time'),
    counters.length === 0 ? null : counterTable(counters, [system]),
  );
}

const verdictWords: Readonly<Record<SeedRow['verdict'], string>> = {
  passed: 'passed',
  idle: 'inconclusive (too little activity)',
  undecided: 'inconclusive',
  failed: 'failed',
  known: 'known failure',
};

const seedCells = (row: SeedRow): Child[] => [
  String(row.seed),
  h(
    'div',
    {},
    h('span', { class: `seed-${row.verdict}` }, verdictWords[row.verdict]),
    row.detail === undefined ? null : h('small', {}, row.detail),
  ),
  row.workload,
  String(row.nodes),
  grouped(row.operations),
  counted(Object.entries(row.faults)),
  grouped(row.triggered),
  list(row.options),
  row.focus ?? '–',
  String(row.elections ?? '–'),
];

export function seedsSection({ seeds = [], runs }: HuntReportData): HTMLElement | null {
  if (seeds.length === 0) return null;
  const heads = ['seed', 'verdict', 'workload', 'nodes', 'operations', 'faults', 'triggered'];
  const numbers = ['seed', 'nodes', 'operations', 'triggered', 'elections'];
  const part = seeds.length < runs ? `${grouped(seeds.length)} of ${grouped(runs)} tests` : 'Tests';
  return h(
    'section',
    { id: 'seeds' },
    h('h2', {}, 'Seeds'),
    table(
      `${part}, with their successful operations, the faults that took effect, and how many of those an event triggered`,
      [...heads, 'options', 'focus', 'elections'].map((head) => ({
        head,
        number: numbers.includes(head),
      })),
      seeds.map((row) => ({ cells: seedCells(row) })),
    ),
  );
}
