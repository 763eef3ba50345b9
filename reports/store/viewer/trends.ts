/** Nightly trends of the failure rate and downtime of each system. */

import { duration, percent, plural } from '../../kit/text.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import { dayInWords } from '../text.ts';
import type { StorePageData, SystemTrend, TrendPoint } from '../types.ts';
import { systemText } from './row-words.ts';
import { trendChart } from './trend-chart.ts';

/** A charted metric and its labels. */
interface Metric {
  readonly head: string;
  readonly title: string;
  readonly value: (point: TrendPoint) => number | null;
  readonly words: (point: TrendPoint) => string;
  /** The minimum upper bound of the y axis, and its formatter. */
  readonly least: number;
  readonly scale: (value: number) => string;
}

const metrics: readonly Metric[] = [
  {
    head: 'failed tests',
    title: 'The tests that failed, of those that ran',
    value: ({ failed, runs }) => failed / runs,
    words: ({ failed, runs }) => `${failed} of ${runs} failed`,
    least: 0.1,
    scale: percent,
  },
  {
    head: 'downtime',
    title: 'Downtime per minute of workload, under faults',
    value: ({ lostPerMinute }) => lostPerMinute,
    words: ({ lostPerMinute }) =>
      lostPerMinute === null ? 'not measured' : `${duration(lostPerMinute * 1000)} per minute`,
    least: 1,
    scale: (seconds) => duration(seconds * 1000),
  },
];

/** Further systems are collapsed. */
const shownMax = 8;

/** One scale for all systems. */
const mostOf = ({ least, value }: Metric, { trends }: StorePageData): number =>
  Math.max(least, ...trends.flatMap(({ points }) => points.map((point) => value(point) ?? 0)));

function cell(metric: Metric, { system, points }: SystemTrend, data: StorePageData): Child {
  const { nights } = data;
  const last = points.at(-1);
  const [from = '', to = ''] = [nights[0], nights.at(-1)];
  if (last === undefined) return '';
  const values = points.flatMap((point) => {
    const value = metric.value(point);
    const words = `${dayInWords(point.night)}: ${metric.words(point)}`;
    return value === null ? [] : [{ night: point.night, value, words }];
  });
  const when = last.night === to ? '' : `, ${dayInWords(last.night)}`;
  return h(
    'div',
    { class: 'trend-cell' },
    h('span', {}, `${metric.words(last)}${when}`),
    values.length < 2
      ? null
      : trendChart(values, {
          nights: [from, to],
          most: mostOf(metric, data),
          label: `${system}, ${metric.head}: ${values.map(({ words }) => words).join('; ')}`,
        }),
  );
}

/** null where nothing has run. */
export function trendsSection(data: StorePageData): HTMLElement | null {
  const { nights, trends } = data;
  const [from, to] = [nights[0], nights.at(-1)];
  if (from === undefined || to === undefined || trends.length === 0) return null;
  const headOf = (metric: Metric) => {
    const { head, title, scale } = metric;
    return { head: `${head}, 0 to ${scale(mostOf(metric, data))}`, title };
  };
  const rows = (some: readonly SystemTrend[]): HTMLElement =>
    table(
      from === to
        ? 'Only one night so far: lines begin with the second'
        : `Each point is a night, from ${dayInWords(from)} to ${dayInWords(to)}; the value shown is the latest`,
      [{ head: 'system' }, ...metrics.map(headOf)],
      some.map((trend) => ({
        cells: [systemText(trend.system), ...metrics.map((metric) => cell(metric, trend, data))],
      })),
    );
  const others = trends.slice(shownMax);
  return h(
    'section',
    { id: 'trends' },
    h('h2', {}, 'Night by night'),
    rows(trends.slice(0, shownMax)),
    others.length === 0
      ? null
      : h('details', {}, h('summary', {}, plural(others.length, 'more system')), rows(others)),
  );
}
