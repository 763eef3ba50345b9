/** The campaign report's tables of downtime by system, and of each fault's impact. */

import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { capital, errorNote, spreadInWords } from '../../compare/text.ts';
import { systemClass } from '../../kit/system-look.ts';
import { duration } from '../../kit/text.ts';
import { type Child, h, s, table } from '../../kit/viewer/dom.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import { contestSentence, signTestText } from '../text.ts';
import type {
  CampaignReportData,
  ContestRow,
  ImpactDistribution,
  ImpactMetric,
  ImpactRow,
} from '../types.ts';

const barWidth = 90;

/** A bar with its value. All rows except the total share one scale. */
function downtimeCell(ms: number, most: number, at: number): Child {
  const width = most === 0 ? 0 : (barWidth * ms) / most;
  const bar = s(
    'svg',
    {
      width: String(barWidth),
      height: '10',
      viewBox: `0 0 ${barWidth} 10`,
      class: systemClass(at),
      'aria-hidden': 'true',
    },
    s('rect', { class: 'mark', width: String(width), height: '10', rx: '2' }),
  );
  return h('span', { class: 'spreading' }, bar, ' ', duration(ms));
}

function verdictCell(row: ContestRow, systems: readonly string[]): Child {
  const proof = h('small', {}, signTestText(row));
  if (row.verdict === 'more-than-noise') {
    return h(
      'div',
      { class: 'judged clear' },
      systemName(systems, row.less),
      ' had significantly less downtime',
      proof,
    );
  }
  const word = {
    'within-noise': 'not significant',
    'too-few': 'too few samples',
    'not-ranked': 'not ranked',
  }[row.verdict];
  return h('div', { class: 'judged' }, word, proof);
}

/** null with a single system, or when no fault took effect in all of them. */
export function contestSection(data: CampaignReportData): HTMLElement | null {
  const { contest, systems, differences } = data;
  const [all, ...kinds] = contest;
  if (all === undefined) return null;
  const most = Math.max(...kinds.flatMap(({ lostMs }) => Object.values(lostMs)));
  const mostOfAll = Math.max(...Object.values(all.lostMs));
  return h(
    'section',
    { id: 'contest' },
    h('h2', {}, 'Downtime by system and fault'),
    h('p', { class: 'note' }, contestSentence(all, systems)),
    table(
      'Total downtime over the faults that took effect in every system',
      [
        { head: 'fault' },
        ...systems.map((name) => ({ head: systemName(systems, name) })),
        { head: 'significant?' },
      ],
      contest.map((row) => ({
        cells: [
          h('b', {}, row.kind ?? 'all faults'),
          ...systems.map((name, at) =>
            downtimeCell(row.lostMs[name] ?? 0, row.kind === null ? mostOfAll : most, at),
          ),
          verdictCell(row, systems),
        ],
        ...(row.verdict === 'more-than-noise' ? { mark: 'clear' } : {}),
      })),
    ),
    differences.length === 0
      ? h('p', { class: 'note' }, `No other metric differs significantly. ${errorNote}`)
      : h(
          'details',
          {},
          h('summary', {}, `Other metrics that differ significantly: ${differences.length}`),
          h('p', { class: 'note' }, errorNote),
          h(
            'ul',
            { class: 'why' },
            ...differences.map((row) =>
              h(
                'li',
                {},
                `${capital(row.title)}: ${metricWords[row.metric].name} `,
                systems.map((name) => `${name} ${spreadInWords(row, row.values[name])}`).join(', '),
              ),
            ),
          ),
        ),
  );
}

const columns: readonly (readonly [ImpactMetric, string])[] = [
  ['lostMs', 'downtime'],
  ['detectionMs', 'noticed'],
  ['timeToFirstOkMs', 'first success'],
  ['recoveryMs', 'recovery'],
  ['degradedMs', 'slow tail'],
  ['catchUpMs', 'catch-up'],
];

/** The median, p90 and maximum. Censored values read "not seen". */
function spreadCell(
  { n, missing, median, p90, max }: ImpactDistribution,
  metric: ImpactMetric,
): Child {
  if (n === 0) return h('span', { class: 'none' }, '–');
  const word = (ms: number | null): string => (ms === null ? 'not seen' : inWords(metric, ms));
  return h(
    'span',
    { class: 'spreading', title: `of ${n}${missing > 0 ? `, ${missing} not seen in time` : ''}` },
    h('b', {}, word(median)),
    n === 1 ? null : h('small', {}, `${word(p90)} · ${word(max)}`),
  );
}

const impactCells = (row: ImpactRow, isFirst: boolean, systems: readonly string[]): Child[] => [
  isFirst ? h('b', {}, row.kind) : '',
  systemName(systems, row.system),
  h(
    'span',
    { title: `${row.skipped} skipped, ${row.failed} failed` },
    String(row.tookEffect),
    row.skipped + row.failed === 0 ? null : h('small', {}, `${row.skipped + row.failed} did not`),
  ),
  ...columns.map(([metric]) => spreadCell(row.figures[metric], metric)),
];

/** null without real runs. */
export function impactsSection({ impacts, systems }: CampaignReportData): HTMLElement | null {
  if (impacts.length === 0) return null;
  return h(
    'section',
    { id: 'impacts' },
    h('h2', {}, 'Impact of each fault'),
    h(
      'p',
      { class: 'note' },
      'Over all faults in real runs with one fault at a time (not in storms): the median in bold, and below it the 90th percentile and the maximum. Hover over a value for its sample size, and over a heading for its definition.',
    ),
    table(
      'Metrics by fault and system',
      [
        { head: 'fault' },
        { head: 'system' },
        { head: 'took effect', number: true },
        ...columns.map(([metric, head]) => ({
          head,
          number: true,
          title: metricWords[metric].definition,
        })),
      ],
      impacts.map((row, at) => ({
        cells: impactCells(row, impacts[at - 1]?.kind !== row.kind, systems),
      })),
    ),
  );
}
