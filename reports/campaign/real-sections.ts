/** The sections of a campaign's report on its real runs. */

import { hitRoleName, hitRoles } from '#packages/core/metrics/coverage';
import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { capital, errorNote, spreadInWords } from '../compare/text.ts';
import { type Cell, type Section, type Span, tableSection } from '../curves/sheet.ts';
import { duration, listed, percent, plural } from '../kit/text.ts';
import { contestSentence, outcomeWords, signTestText } from './text.ts';
import type {
  CampaignReportData,
  DowntimeRow,
  ImpactDistribution,
  ImpactMetric,
  Outcome,
} from './types.ts';

export const lookOf = (outcome: Outcome): Span['look'] =>
  outcome === 'valid' ? undefined : outcome === 'violation' ? 'bad' : 'unsure';

const undecided = {
  'within-noise': 'not significant',
  'too-few': 'too few samples',
  'not-ranked': 'not ranked',
};

/** One bar for each fault and system. */
export function downtimeSections({ downtime, contest, systems }: CampaignReportData): Section[] {
  const meansOf = (row: DowntimeRow): number[] =>
    Object.values(row.systems).map(({ mean }) => mean);
  const most = Math.max(0, ...downtime.flatMap(meansOf));
  const harmless = downtime.filter((row) => Math.max(...meansOf(row)) === 0);
  const cell = ({ kind, systems: means }: DowntimeRow, system: string): Cell => {
    const own = means[system];
    if (own === undefined) return '–';
    const isBetter = contest.some(
      (row) => row.kind === kind && row.verdict === 'more-than-noise' && row.less === system,
    );
    const text = `${inWords('lostMs', Math.round(own.mean))}${isBetter ? ' *' : ''}`;
    return { text, note: plural(own.injections, 'injection'), bar: { ...own, most } };
  };
  const section = {
    id: 'downtime',
    title: 'Mean downtime per fault',
    findings:
      harmless.length === 0
        ? []
        : [`No downtime under ${listed(harmless.map(({ kind }) => kind))}.`],
    notes: [
      `Of real runs with one fault at a time: the downtime of all operations, of reads or of writes, whichever is longest.${systems.length > 1 ? ' *\u00a0Significantly less in the paired injections.' : ''}`,
    ],
  };
  const rows = downtime
    .filter((row) => !harmless.includes(row))
    .map((row) => [row.kind, ...systems.map((system) => cell(row, system))]);
  return downtime.length > 0 && rows.length === 0
    ? [section]
    : tableSection(section, ['fault', ...systems], rows);
}

export function contestSections({ contest, systems, differences }: CampaignReportData): Section[] {
  const [all] = contest;
  if (all === undefined) return [];
  // The report's downtime is the longest of three, and has its own test.
  const others = differences.filter(({ metric }) => metric !== 'lostMs');
  const notes = [
    'Totals over the faults that took effect in every system. Each is a paired sample, and a difference is significant if a sign test gives p ≤ 0.05.',
    ...(others.length === 0 ? [`No other metric differs significantly. ${errorNote}`] : []),
  ];
  return [
    ...tableSection(
      {
        id: 'contest',
        title: 'Total downtime of the paired injections',
        findings: [contestSentence(all, systems)],
        notes,
      },
      ['fault', ...systems, 'significant?'],
      contest.map((row) => [
        row.kind ?? 'all faults',
        ...systems.map((name) => duration(row.lostMs[name] ?? 0)),
        {
          text: row.verdict === 'more-than-noise' ? `${row.less} had less` : undecided[row.verdict],
          note: signTestText(row),
        },
      ]),
    ),
    ...tableSection(
      { title: 'Other metrics that differ significantly', notes: [errorNote] },
      ['metric: median and range', ...systems],
      others.map((row) => [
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
    impacts.map(({ kind, system, tookEffect, skipped, failed, figures }) => [
      kind,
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
