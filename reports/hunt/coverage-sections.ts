/** The sections of a hunt's report on what was and was not tested. Campaigns share one of them. */

import type { CounterRow } from '../campaign/types.ts';
import { type Cell, code, type Section, type Span, tableSection } from '../curves/sheet.ts';
import { grouped } from '../kit/text.ts';
import {
  countersOf,
  countersTitle,
  coveredText,
  crashPointsTitle,
  dimensionsOf,
} from './coverage.ts';
import { electionTexts, inferredTexts } from './depth.ts';
import { fileRows, sourceTotals, unreachedFunctions } from './source.ts';
import type { HuntReportData, SeedRow } from './types.ts';
import { untestedTexts } from './untested.ts';

const missing = (texts: readonly string[]): Cell => texts.map((text) => ({ text, look: 'unsure' }));

const counted = (all: readonly (readonly [string, number])[]): Cell =>
  all.map(([value, count]) => `${value} (${grouped(count)})`);

export function counterSections(counters: readonly CounterRow[], systems: readonly string[]) {
  const reached = counters.filter(({ counts }) => !Object.values(counts).includes(0)).length;
  const cell = (count: number | undefined): Cell =>
    count === undefined ? '–' : count === 0 ? missing(['never']) : grouped(count);
  return tableSection(
    {
      id: 'points',
      title: `Coverage points: ${reached} of ${counters.length} reached`,
      isDetail: reached === counters.length,
    },
    ['coverage point, rarest first', ...systems],
    counters.map(({ name, counts }) => [name, ...systems.map((one) => cell(counts[one]))]),
  );
}

export function coverageSections(data: HuntReportData): Section[] {
  const { system, crashPoints = [] } = data;
  const counters = countersOf(data)
    .toSorted(([, a], [, b]) => a - b)
    .map(([name, count]) => ({ name, counts: { [system]: count } }));
  const notes = ['Only conclusive tests count, and only faults that took effect.'];
  const depth = [...inferredTexts(data), ...electionTexts(data)];
  const untested = untestedTexts(data);
  return [
    ...(untested.length > 0
      ? [
          {
            id: 'untested',
            title: 'Not tested',
            findings: untested,
            isDetail: data.failures.length > 0,
          },
        ]
      : []),
    ...tableSection(
      { id: 'tested', title: 'Coverage', notes },
      ['dimension', 'covered', 'not tested', 'tested, with the number of tests'],
      dimensionsOf(data)
        .filter(({ title }) => title !== crashPointsTitle && title !== countersTitle)
        .map((one) => [one.title, coveredText(one), missing(one.untested), counted(one.covered)]),
    ),
    ...(depth.length > 0 ? [{ id: 'protocol', title: 'Protocol', findings: depth }] : []),
    ...tableSection(
      { id: 'crash-points', title: 'Crash points', isDetail: true },
      ['event, rarest first', 'seen', 'not injected', 'injected'],
      crashPoints
        .toSorted((a, b) => a.seen - b.seen)
        .map(({ name, seen, faults, covered }) => [
          code(name),
          grouped(seen),
          missing(faults.filter((fault) => !covered.includes(fault))),
          covered,
        ]),
    ),
    ...counterSections(counters, [system]),
  ];
}

export function sourceSections({ source }: HuntReportData): Section[] {
  if (source === undefined) return [];
  const rows = fileRows(source).map(({ path, share, ranges }) => [path, share, ranges || '–']);
  return [
    {
      id: 'source',
      title: 'Source coverage',
      findings: [`${sourceTotals(source)}.`],
      table: { heads: ['file', 'reached', 'unreached lines'], rows, isText: true },
      notes: source.notes,
    },
    ...tableSection(
      { id: 'functions', title: 'Unreached functions' },
      ['function, largest first', 'defined at'],
      unreachedFunctions(source).map(({ name, place }) => [code(name), code(place)]),
    ),
  ];
}

const verdicts: Readonly<Record<SeedRow['verdict'], Span>> = {
  passed: { text: 'passed' },
  idle: { text: 'inconclusive (too little activity)' },
  undecided: { text: 'inconclusive', look: 'unsure' },
  failed: { text: 'failed', look: 'bad' },
  known: { text: 'known failure', look: 'unsure' },
};

export function seedSections({ seeds = [], runs }: HuntReportData): Section[] {
  const part = seeds.length < runs ? `${grouped(seeds.length)} of ${grouped(runs)} tests` : 'Tests';
  const note = `${part}, with their successful operations, the faults that took effect, and how many of those an event triggered.`;
  return tableSection(
    { id: 'seeds', title: 'Seeds', notes: [note] },
    'seed verdict workload nodes operations faults triggered options focus elections'.split(' '),
    seeds.map((row) => [
      String(row.seed),
      { ...verdicts[row.verdict], note: row.detail },
      row.workload,
      String(row.nodes),
      grouped(row.operations),
      counted(Object.entries(row.faults)),
      grouped(row.triggered),
      row.options,
      row.focus ?? '–',
      String(row.elections ?? '–'),
    ]),
  );
}
