/** The report of `dissent sweep`: each run by its fault intensity, and the threshold. */

import type { Chart, Point } from '../curves/chart.ts';
import { sheetHtml } from '../curves/render.ts';
import type { Section } from '../curves/sheet.ts';
import { amountInWords } from '../kit/amount.ts';
import { duration, percent } from '../kit/text.ts';
import { leadersInWords, measuredInWords, pointsNote, thresholdInWords } from './text.ts';
import type { SweepPoint, SweepResult } from './types.ts';

/** Averages runs of similar intensity, because single outcomes near the threshold are noisy. */
const curveOf = ({ points, from, to }: SweepResult): Point[] =>
  [...Map.groupBy(points, ({ at }) => Math.round(at * 25)).values()]
    .map((near) => {
      const mean = (value: (point: SweepPoint) => number): number =>
        near.reduce((sum, point) => sum + value(point), 0) / near.length;
      return { x: from * (to / from) ** mean(({ at }) => at), y: mean(({ answered }) => answered) };
    })
    .sort((a, b) => a.x - b.x);

function chartOf(result: SweepResult): Chart {
  const { system, fault, points, amounts, from, to, unit } = result;
  const runs = points.map(({ amount: x, answered: y, isBeyond }) => ({
    x,
    y,
    isHollow: !isBeyond,
  }));
  const bounds = [amounts.from, amounts.to];
  return {
    name: 'sweep',
    title: 'Throughput, relative to the offered load',
    description: thresholdInWords(result),
    x: { label: fault, unit, isLogarithmic: true, includes: [from, to] },
    y: { label: 'throughput', unit: 'share', includes: [1] },
    legend: [system],
    series: [
      { system: 0, look: 'line', points: curveOf(result) },
      { system: 0, look: 'marks', points: runs },
    ],
    band: { from: Math.min(...bounds), to: Math.max(...bounds), label: '' },
  };
}

const runsOf = (result: SweepResult): Section => ({
  title: `${result.system} under ${result.fault}`,
  findings: [],
  charts: [chartOf(result)],
  caption:
    'Each point is a run; filled ones were not tolerated. The grey band is the 90 % credible interval of the threshold.',
  table: {
    heads: ['intensity', 'throughput', 'downtime', 'leader changes', 'tolerated'],
    rows: result.points.map((point) => [
      amountInWords(point.amount, result.unit),
      percent(point.answered),
      duration(point.lostMs ?? null),
      leadersInWords(point),
      point.isBeyond ? 'no' : 'yes',
    ]),
  },
});

export const renderSweepHtml = (result: SweepResult): string =>
  sheetHtml({
    sheet: {
      valid: result.valid,
      setup: 'sweep',
      headline: thresholdInWords(result),
      warnings: result.warnings,
      findings: [],
      sections: [runsOf(result)],
      notes: [pointsNote, measuredInWords(result)],
      command: result.command,
    },
    elsewhere: 'sweep.json',
  });
