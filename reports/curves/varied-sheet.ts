/** The report of `compare --vary`: one chart per metric. */

import { otherDifferences } from '../compare/findings.ts';
import { harnessSentences } from '../compare/harness-effects.ts';
import { relabeller } from '../compare/labelled.ts';
import {
  capital,
  consistencyInWords,
  intervalNote,
  rankingWarnings,
  unrankedNote,
} from '../compare/text.ts';
import { listed, plural } from '../kit/text.ts';
import {
  allowanceInWords,
  clearingCaveat,
  disturbancesOf,
  findingsOf,
  hostNote,
  objectiveInWords,
  rateInWords,
  throttleNotes,
} from './capacity-text.ts';
import type { Chart } from './chart.ts';
import { labelledSheet } from './labelled.ts';
import { type Metric, metricsOf, unitNames } from './metrics.ts';
import { type Section, type Sheet, type Table, warningsOf } from './sheet.ts';
import type { VariedComparison, VariedPoint } from './types.ts';

/** One metric at each value of the dimension at which it was measured. */
type Across = readonly (Metric & { readonly at: number })[];

/** Large byte counts would not fit on an axis. */
function unitOf(across: Across): readonly [name: string, size: number] {
  const unit = across[0]?.unit ?? 'count';
  const most = Math.max(
    ...across.flatMap(({ estimates }) => estimates.map((one) => one?.value ?? 0)),
  );
  if (unit !== 'bytes' || most < 1e4) return [unitNames[unit], 1];
  return most < 1e7 ? ['kB', 1e3] : ['MB', 1e6];
}

function chartOf({ vary, systems }: VariedComparison, title: string, across: Across): Chart {
  const [unit, size] = unitOf(across);
  return {
    name: title
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(0, 150),
    title: /^p\d/.test(title) ? title : capital(title),
    x: { label: vary.name, categories: vary.values.map(String) },
    y: { label: unit },
    legend: systems,
    series: systems.map((name, system) => ({
      system,
      look: vary.values.every((value) => typeof value === 'number') ? 'curve' : 'marks',
      points: across.flatMap(({ at, estimates }) => {
        const one = estimates[system];
        if (one === undefined) return [];
        const tooltip = `${name}, ${vary.name}=${vary.values[at]}: ${one.text}`;
        return {
          x: at,
          y: one.value / size,
          margin: (one.margin ?? 0) / size,
          isHollow: one.isLowerBound,
          tooltip,
        };
      }),
    })),
  };
}

const tableOf = (
  { vary, points, systems }: VariedComparison,
  metrics: readonly [string, Across][],
): Table => ({
  heads: ['metric', 'system', ...points.map(({ value }) => `${vary.name}=${value}`)],
  rows: metrics.flatMap(([title, across]) =>
    systems.map((name, system) => [
      system === 0 ? title : '',
      name,
      ...points.map((_, point) => {
        const one = across.find(({ at }) => at === point)?.estimates[system];
        return one === undefined
          ? '–'
          : `${one.text}${one.isBest ? ' *' : one.isUnranked ? ' †' : ''}`;
      }),
    ]),
  ),
});

const findingsAt = ({ result }: VariedPoint): string[] =>
  'table' in result
    ? otherDifferences(result.table).concat(
        rankingWarnings(result),
        harnessSentences(result.dependsOn),
      )
    : findingsOf(result.throttled ?? result).concat(
        result.faults.length > 0 ? clearingCaveat(result.throttled ?? result) : [],
        disturbancesOf(result),
        result.unequalDurability ?? [],
        result.unequalWork ?? [],
      );

const notesAt = ({ result }: VariedPoint): readonly string[] =>
  'table' in result
    ? [`${capital(result.network)}.`]
    : [...result.environment, ...throttleNotes(result)];

function loadNote({ points, vary }: VariedComparison): string[] {
  const rates = new Set(
    points.flatMap(({ result }) => ('table' in result ? (result.offered ?? []) : [])),
  );
  if (rates.size === 0) return [];
  return [
    `Throughput is limited by the offered load of ${listed([...rates].map(rateInWords))}; --capacity finds its maximum.`,
    ...(['clients', 'test.clients'].includes(vary.name)
      ? ['At a fixed rate, more clients add no load; with --closed-loop they do.']
      : []),
  ];
}

/** Replaces the names at a point, which include the option that varies, by `systems`. */
const renamed = ({ result }: VariedPoint, systems: readonly string[], text: string): string =>
  relabeller(result.systems, systems)(text);

const reportsSection = ({ vary, systems, points }: VariedComparison): Section => ({
  title: 'The report for each value',
  findings: [],
  charts: [],
  isDetail: true,
  table: {
    heads: ['comparison', 'verdict'],
    rows: points.map((point) => [
      `${vary.name}=${point.value}`,
      renamed(point, systems, consistencyInWords(point.result)),
    ]),
    folders: points.map(({ folder }) => folder),
  },
});

export const variedSheet = (varied: VariedComparison): Sheet =>
  labelledSheet(sheetOf(varied), varied.systems);

function sheetOf(varied: VariedComparison): Sheet {
  const { vary, systems, points } = varied;
  const all = points.flatMap(({ result }, at) =>
    metricsOf(result).map((metric) => ({ ...metric, at })),
  );
  const metrics = [...Map.groupBy(all, ({ id, fault }) => `${id} ${fault}`).values()]
    .filter((across) => across.some(({ isCharted }) => isCharted))
    .map((across): [string, Across] => [across[0]?.title ?? '', across]);
  const verdicts = Object.fromEntries(
    systems.map((name, at) => [
      name,
      points.flatMap(({ result }) => result.verdicts[result.systems[at] ?? ''] ?? []),
    ]),
  );
  const searches = points.flatMap(({ result }) => ('table' in result ? [] : result));
  return {
    valid: varied.valid,
    setup: `${plural(varied.rounds, 'round')} for each value, seed ${varied.seed}`,
    headline: `${listed(systems)} by ${vary.name}${allowanceInWords(searches.at(-1)?.throttled?.nodeCpu) || objectiveInWords(searches[0]?.maxP99Ms)}`,
    warnings: warningsOf(varied),
    findings: [
      consistencyInWords({ verdicts }),
      ...[
        ...Map.groupBy(points, (point) => renamed(point, systems, findingsAt(point).join(' '))),
      ].flatMap(([text, same]) =>
        text === '' ? [] : `${vary.name}=${same.map(({ value }) => value).join(',')}: ${text}`,
      ),
    ],
    sections: [
      {
        title: 'Metrics',
        findings: [],
        charts: metrics.map(([title, across]) => chartOf(varied, title, across)),
        caption:
          'Bars are 95 % confidence intervals, and hollow marks are lower bounds. The values are evenly spaced.',
        table: tableOf(varied, metrics),
      },
      reportsSection(varied),
    ],
    notes: [
      `${intervalNote}${systems.length > 1 ? ' * Significantly better; each value is tested by itself, and some metrics need 5 rounds.' : ''}`,
      ...new Set(points.flatMap(({ result }) => ('table' in result ? unrankedNote(result) : []))),
      ...loadNote(varied),
      ...new Set(points.flatMap(notesAt)),
      ...(searches[0]
        ? hostNote({ ...searches[0], runs: searches.flatMap(({ runs }) => runs) })
        : []),
    ],
    command: varied.command,
  };
}
