/**
 * Entry point of the report of `dissent sweep`. It plots each run by fault intensity, with a band
 * for the threshold's 90 % credible interval.
 */

import { amountInWords } from '../../kit/amount.ts';
import { duration, percent } from '../../kit/text.ts';
import { figureOf, wholePercent } from '../../kit/viewer/charts/quantities.ts';
import type { Series } from '../../kit/viewer/charts/series.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { h, table } from '../../kit/viewer/dom.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { systemColor } from '../../kit/viewer/system-mark.ts';
import { readTheme } from '../../kit/viewer/theme.ts';
import { leadersInWords, measuredInWords, pointsNote, thresholdInWords } from '../text.ts';
import type { SweepPoint, SweepResult } from '../types.ts';

/** Averages runs of similar intensity, because single outcomes near the threshold are noisy. */
const curveOf = ({ points, from, to }: SweepResult): Series['points'] =>
  [...Map.groupBy(points, ({ at }) => Math.round(at * 25)).values()].map((near) => {
    const mean = (value: (point: SweepPoint) => number): number =>
      near.reduce((sum, point) => sum + value(point), 0) / near.length;
    return [from * (to / from) ** mean(({ at }) => at), mean(({ answered }) => answered)];
  });

/** Marks are filled if the intensity was not tolerated. */
const runs = (points: readonly SweepPoint[], isFilled: boolean, color: () => string): Series => ({
  points: points
    .filter(({ isBeyond }) => isBeyond === isFilled)
    .map(({ amount, answered }) => [amount, answered]),
  look: { kind: 'marks', shape: 'circle', isFilled },
  color,
});

function chart(result: SweepResult): HTMLElement {
  const { points, amounts, from, to, unit } = result;
  const ink = (): string => systemColor(0);
  const threshold: Series['points'] = [
    [Math.min(amounts.from, amounts.to), 1],
    [Math.max(amounts.from, amounts.to), 0],
  ];
  return figureOf(
    {
      series: [
        { points: threshold, look: { kind: 'bars' }, color: () => readTheme()['band-edge'] },
        { points: curveOf(result), look: { kind: 'line', dash: [] }, color: ink },
        runs(points, false, ink),
        runs(points, true, () => readTheme().bad),
      ],
      most: 1,
      words: wholePercent,
      range: () => [from, to],
      xWords: (amount) => amountInWords(amount, unit),
    },
    280,
    thresholdInWords(result),
  );
}

const chartNote =
  'Each point is a run; filled ones were not tolerated. The grey band is the 90 % credible interval of the threshold.';

showPage(async (main) => {
  const result = await loadJson<SweepResult>();
  const { system, fault, points, unit, command } = result;
  const columns = ['intensity', 'throughput', 'downtime', 'leader changes', 'tolerated'];
  main.replaceChildren(
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ' sweep'),
    h(
      'div',
      { class: 'verdict compared' },
      h(
        'div',
        {},
        h('h1', {}, thresholdInWords(result)),
        h('p', { class: 'claim' }, pointsNote),
        h('p', { class: 'claim' }, measuredInWords(result)),
      ),
    ),
    h(
      'section',
      {},
      h('h2', {}, `Throughput of ${system} under ${fault}, relative to the offered load`),
      h('figure', { class: 'sweep' }, chart(result)),
      h('p', { class: 'note' }, chartNote),
      table(
        'Every run',
        columns.map((head) => ({ head, number: true })),
        points.map((point) => ({
          cells: [
            amountInWords(point.amount, unit),
            percent(point.answered),
            duration(point.lostMs ?? null),
            leadersInWords(point),
            point.isBeyond ? 'no' : 'yes',
          ],
        })),
      ),
      ...(command === undefined
        ? []
        : [h('p', { class: 'note' }, 'Run it again: ', copyable(command))]),
    ),
  );
}, 'The same results are in sweep.json beside it.');
