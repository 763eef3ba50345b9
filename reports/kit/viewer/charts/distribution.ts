/**
 * Cumulative distributions of durations on a logarithmic axis, with one line per series.
 *
 *     100 % |          ____--
 *           |       __/
 *           |     _/            censored durations keep a line below 100 %
 *       0 % |____/
 *            100 ms   1 s   10 s
 */

import { systemDash, systemShape } from '../../system-look.ts';
import { duration } from '../../text.ts';
import { systemColor } from '../system-mark.ts';
import { roundRange } from './logarithmic.ts';
import { figureOf, wholePercent } from './quantities.ts';
import type { Series } from './series.ts';

export interface Measured {
  /** ms, ascending. */
  readonly values: readonly number[];
  /** The count including censored durations, which are at least `openMs`. */
  readonly count: number;
  readonly openMs?: number;
  /** Its index among the lines, which determines colour and mark. */
  readonly at: number;
}

/** Of the time axis, ms. */
export type Range = readonly [from: number, to: number];

/** Covers all measurements, so that several charts can share an axis. */
export const rangeOf = (all: readonly Measured[]): Range =>
  roundRange(
    all.flatMap(({ values, openMs = 0 }) => [
      ...values.slice(0, 1),
      ...values.slice(-1),
      ...(openMs > 0 ? [openMs] : []),
    ]),
  );

/** A line, and a mark at its median. */
function seriesOf({ values, openMs = 0, count, at }: Measured, [fromMs]: Range): readonly Series[] {
  const steps = values.map((ms, i) => [Math.max(ms, fromMs), (i + 1) / count] as const);
  const end = openMs > 0 ? [[openMs, values.length / count] as const] : [];
  const median = steps[Math.ceil(count / 2) - 1];
  const color = (): string => systemColor(at);
  return [
    {
      points: [[fromMs, 0], ...steps, ...end],
      look: { kind: 'steps', dash: systemDash(at) },
      color,
    },
    {
      points: median === undefined ? [] : [[median[0], 0.5]],
      look: { kind: 'marks', shape: systemShape(at), isFilled: true },
      color,
    },
  ];
}

/** `label` is its text alternative. */
export const distributionChart = (
  lines: readonly Measured[],
  range: Range,
  label: string,
): HTMLElement =>
  figureOf(
    {
      series: lines.flatMap((line) => seriesOf(line, range)),
      most: 1,
      words: wholePercent,
      range: () => range,
      xWords: duration,
    },
    190,
    label,
  );
