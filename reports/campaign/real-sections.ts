/** The sections of a campaign's report on its real runs. */

import { hitRoleName, hitRoles } from '#packages/core/metrics/coverage';
import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { capital, errorNote, spreadInWords } from '../compare/text.ts';
import { type Cell, type Section, type Span, tableSection } from '../curves/sheet.ts';
import { listed, percent, plural } from '../kit/text.ts';
import { outcomeWords } from './text.ts';
import type {
  CampaignReportData,
  DowntimeRow,
  ImpactDistribution,
  ImpactMetric,
  Outcome,
} from './types.ts';

export const lookOf = (outcome: Outcome): Span['look'] =>
  outcome === 'valid' ? undefined : outcome === 'violation' ? 'bad' : 'unsure';

/** The chart has this many faults, and a table among the details has the others. */
const chartedMax = 12;

const mostOf = ({ systems }: DowntimeRow): number =>
  Math.max(...Object.values(systems).map(({ mean }) => mean));

function markOf({ verdict, isSaturated }: DowntimeRow, system: string, isAlone: boolean): string {
  if (verdict.kind === 'larger-than-noise') return verdict.better === system ? ' *' : '';
  const isUnranked = verdict.kind === 'not-ranked' || verdict.kind === 'unlike-hits';
  return isSaturated || (isUnranked && !isAlone) ? ' †' : '';
}

/** A table with one bar for each fault and system. */
function downtimeTable(section: Section, rows: readonly DowntimeRow[], data: CampaignReportData) {
  const { downtime, systems } = data;
  const most = Math.max(0, ...downtime.map(mostOf));
  const isAlone = systems.length === 1;
  const cell = (row: DowntimeRow, system: string): Cell => {
    const own = row.systems[system];
    if (own === undefined) return '–';
    const text = inWords('lostMs', Math.round(own.mean)) + markOf(row, system, isAlone);
    return { text, note: plural(own.injections, 'injection'), bar: { ...own, most } };
  };
  const marked = rows.filter((row) => markOf(row, '', isAlone) !== '');
  const reasons = new Set(marked.map(({ verdict }) => `†\u00a0${verdict.sentence}`));
  return tableSection(
    { ...section, notes: [[...(section.notes ?? []), ...reasons].join(' ')].filter(Boolean) },
    ['fault', ...systems],
    rows.map((row) => [capital(row.title), ...systems.map((system) => cell(row, system))]),
  );
}

const harmfulIn = ({ downtime }: CampaignReportData): DowntimeRow[] =>
  downtime.filter((row) => mostOf(row) > 0);

export function downtimeSections(data: CampaignReportData): Section[] {
  const { downtime, systems } = data;
  const harmful = harmfulIn(data);
  const harmless = new Set(downtime.map(({ kind }) => kind)).difference(
    new Set(harmful.map(({ kind }) => kind)),
  );
  const section = {
    id: 'downtime',
    title: 'Mean downtime per fault',
    findings: harmless.size === 0 ? [] : [`No downtime under ${listed([...harmless])}.`],
    notes: [
      `Real runs with one fault at a time; the downtime of reads or writes, whichever is longer.${systems.length > 1 ? ' *\u00a0Significantly less.' : ''}`,
    ],
  };
  return downtime.length > 0 && harmful.length === 0
    ? [section]
    : downtimeTable(section, harmful.slice(0, chartedMax), data);
}

export function differenceSections(data: CampaignReportData): Section[] {
  const { systems, differences } = data;
  return [
    ...downtimeTable(
      { title: 'Mean downtime of the milder faults' },
      harmfulIn(data).slice(chartedMax),
      data,
    ),
    ...tableSection(
      { id: 'differences', title: 'Metrics that differ significantly', notes: [errorNote] },
      ['metric: median and range', ...systems],
      differences.map((row) => [
        `${capital(row.title)}: ${metricWords[row.metric].name}`,
        ...systems.map((name) => spreadInWords(row, row.values[name])),
      ]),
    ),
  ];
}

const fraction = (value: number | null): string => (value === null ? '–' : percent(value));

export const groupSections = ({ groups }: CampaignReportData): Section[] =>
  tableSection(
    { id: 'groups', title: 'Real runs: verdicts and availability' },
    ['faults', 'system', 'verdicts', 'available, median', 'worst run'],
    groups.map((row) => [
      { text: row.group, note: row.kinds.join(', ') },
      row.system,
      (Object.keys(row.outcomes) as Outcome[])
        .filter((one) => row.outcomes[one] > 0)
        .map((one) => ({ text: `${row.outcomes[one]} ${outcomeWords[one]}`, look: lookOf(one) })),
      fraction(row.availabilityMedian),
      fraction(row.availabilityMin),
    ]),
  );

const metrics: readonly (readonly [ImpactMetric, string])[] = [
  ['detectionMs', 'detection time'],
  ['timeToFirstOkMs', 'first success'],
  ['recoveryMs', 'recovery'],
  ['degradedMs', 'slow tail'],
  ['catchUpMs', 'catch-up'],
];

function spread({ n, missing, median, p90, max }: ImpactDistribution, metric: ImpactMetric): Cell {
  if (n === 0) return '–';
  const word = (ms: number | null): string => (ms === null ? 'not seen' : inWords(metric, ms));
  return {
    text: word(median),
    note: n === 1 ? undefined : `${word(p90)} · ${word(max)}`,
    tooltip: `of ${n}${missing > 0 ? `, ${missing} not seen in time` : ''}`,
  };
}

export const impactSections = ({ impacts }: CampaignReportData): Section[] =>
  tableSection(
    {
      id: 'impacts',
      title: 'Detection and recovery under each fault',
      findings: [
        'The median, then the 90th percentile and the maximum, over the real runs with one fault at a time.',
      ],
      notes: metrics.map(([metric, head]) => `${capital(head)}: ${metricWords[metric].definition}`),
    },
    ['fault', 'system', 'took effect', ...metrics.map(([, head]) => head)],
    impacts.map(({ title, system, tookEffect, skipped, failed, figures }) => [
      capital(title),
      system,
      { text: String(tookEffect), note: skipped + failed > 0 ? `${skipped + failed} did not` : '' },
      ...metrics.map(([metric]) => spread(figures[metric], metric)),
    ]),
  );

export const targetSections = ({ coverage }: CampaignReportData): Section[] =>
  tableSection(
    { id: 'coverage', title: 'Fault coverage by kind and target' },
    ['fault', 'system', 'took effect', 'skipped', 'failed', ...hitRoles.map(hitRoleName)],
    coverage.flatMap(({ system, kinds }) =>
      kinds.map(({ kind, installed, skipped, failed, hit }) => {
        const counts = [installed, skipped, failed, ...hitRoles.map((role) => hit[role])];
        return [kind, system, ...counts.map((count) => String(count || '–'))];
      }),
    ),
  );

export const runSections = ({ runs, runsLeft, systems }: CampaignReportData): Section[] =>
  tableSection(
    {
      id: 'runs',
      title: 'Every real run, with its availability',
      notes: runsLeft === 0 ? [] : [`${plural(runsLeft, 'more run')} in campaign.json`],
    },
    ['faults', ...systems],
    [...Map.groupBy(runs, ({ group }) => group)].map(([group, own]) => [
      group,
      ...systems.map((name) =>
        own
          .filter(({ system }) => system === name)
          .map(({ seed, outcome, availability, report }) => ({
            text: `seed ${seed}: ${outcome === 'valid' ? percent(availability) : outcomeWords[outcome]}`,
            look: lookOf(outcome),
            path: report,
          })),
      ),
    ]),
  );
