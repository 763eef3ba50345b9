/** A run's throughput over time, stacked by outcome. */

import type { Throughput } from '#packages/core/metrics/throughput';
import { duration, significant } from '../../text.ts';
import { drawBands, type NumberedFault } from '../fault-words.ts';
import { readTheme } from '../theme.ts';
import { type Chart, type ChartOptions, chart } from './chart.ts';
import { plotOf } from './quantities.ts';
import type { Series } from './series.ts';

interface Rate {
  readonly name: string;
  /** By bin. */
  readonly perSecond: readonly number[];
}

type Shared = Pick<ChartOptions, 'view' | 'tooltip'>;

interface RatesOptions extends Shared, Pick<ChartOptions, 'name' | 'label'> {
  readonly binMs: number;
  readonly height: number;
  /** The highest rate that the scale must cover. */
  readonly most: number;
  readonly faults: readonly NumberedFault[];
}

/** `rates` supplies the tooltips, and `series` the drawing. */
function ratesChart(
  rates: readonly Rate[],
  series: readonly Series[],
  { binMs, height, most, faults, ...options }: RatesOptions,
): Chart {
  const { view } = options;
  return chart({
    ...options,
    height: () => height,
    plot: plotOf({
      series,
      most: most * 1.05,
      words: (value) => (value === 0 ? '0' : `${significant(value)}/s`),
      range: () => [view.fromMs, view.toMs],
    }),
    draw: (frame) => drawBands(frame, faults),
    hover(frame, x) {
      const bin = Math.floor(frame.ms(x) / binMs);
      if (rates.every(({ perSecond }) => perSecond[bin] === undefined)) return null;
      const lines = rates.map(
        ({ name, perSecond }) => `${name}: ${significant(perSecond[bin] ?? 0)} per second`,
      );
      return { lines: [`${duration(bin * binMs)} to ${duration((bin + 1) * binMs)}`, ...lines] };
    },
  });
}

const outcomes = ['ok', 'refused', 'info', 'fail'] as const;

/** Completions per second in each bin, summed over the `first` outcomes. */
const stacked = (data: Throughput, first: number): readonly number[] =>
  data.ok.map((_, bin) => {
    const counts = outcomes.slice(0, first).map((outcome) => data[outcome][bin] ?? 0);
    return (counts.reduce((a, b) => a + b, 0) * 1000) / data.binMs;
  });

/** The peak rate, at least one completion per bin. */
export const peakRate = (data: Throughput): number =>
  Math.max(1000 / data.binMs, ...stacked(data, outcomes.length));

/** Pass the same scale maximum, `most`, to charts that are compared. */
export function throughputChart(
  data: Throughput,
  faults: readonly NumberedFault[],
  shared: Shared,
  most = peakRate(data),
): Chart {
  const { binMs } = data;
  const rates = outcomes.map((name) => ({
    name,
    perSecond: data[name].map((count) => (count * 1000) / binMs),
  }));
  const series = outcomes.map((outcome, at): Series => {
    const bars = stacked(data, at + 1).map((sum, bin) => [bin * binMs, sum] as const);
    return {
      // A single bar would be as wide as the chart.
      points: [...bars, [bars.length * binMs, 0]],
      look: { kind: 'bars' },
      color: () => readTheme()[outcome],
    };
  });
  // The highest bars first: the next ones cover their lower part.
  return ratesChart(rates, series.toReversed(), {
    ...shared,
    name: 'Throughput',
    label: `Completed operations per second, stacked by outcome, in bins of ${duration(binMs)}`,
    binMs,
    height: 104,
    most,
    faults,
  });
}
