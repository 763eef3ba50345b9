/** Cumulative distributions of durations on a logarithmic axis. */

import { duration } from '../kit/text.ts';
import type { Chart, Series } from './chart.ts';

export interface Durations {
  /** An index into the legend. */
  readonly system: number;
  /** ms, ascending. */
  readonly values: readonly number[];
  /** With the censored durations, which are at least `openMs` and keep a line below 100 %. */
  readonly count: number;
  readonly openMs?: number;
}

/** More are finer than a pixel. */
const stepsMax = 500;

const medianOf = ({ values, count }: Durations): number | null =>
  values[Math.ceil(count / 2) - 1] ?? null;

/** A line, and a mark at its median. */
function seriesOf(line: Durations): Series[] {
  const { system, values, openMs = 0, count } = line;
  const every = Math.ceil(values.length / stepsMax);
  const steps = values.flatMap((x, i) =>
    i % every === 0 || i === values.length - 1 ? [i, i + 1].map((n) => ({ x, y: n / count })) : [],
  );
  const end = openMs > (values.at(-1) ?? 0) ? [{ x: openMs, y: values.length / count }] : [];
  const median = medianOf(line);
  return [
    { system, look: 'line', points: [{ x: 0, y: 0 }, ...steps, ...end] },
    { system, look: 'marks', points: median === null ? [] : [{ x: median, y: 0.5 }] },
  ];
}

/** Its time axis covers `all`, so that several charts can share it. */
export function distributionChart(
  names: Pick<Chart, 'name' | 'title' | 'legend'>,
  lines: readonly Durations[],
  all = lines,
): Chart {
  const includes = all.flatMap(({ values, openMs = 0 }) => [
    values[0] ?? 0,
    values.at(-1) ?? 0,
    openMs,
  ]);
  const medians = lines.map(
    (line) => `${names.legend[line.system]}: half within ${duration(medianOf(line))}`,
  );
  return {
    ...names,
    description: `${names.title}. ${medians.join('; ')}`,
    x: { label: 'duration', unit: 'ms', isLogarithmic: true, includes },
    y: { label: 'cumulative fraction', unit: 'share', includes: [1] },
    series: lines.flatMap(seriesOf),
  };
}
