/** The axes of a chart: their ranges, ticks and labels. */

import { multiples, niceStep } from 'porcupine-ts/ticks';
import { amountInWords, type Unit } from '../kit/amount.ts';
import { grouped, shorten, significant } from '../kit/text.ts';

export interface Axis {
  /** With its unit, unless the ticks have one. */
  readonly label: string;
  readonly unit?: Unit;
  /** Values that it covers even without a point, so that charts can share a scale. */
  readonly includes?: readonly number[];
  readonly isLogarithmic?: boolean;
  /** The labels of evenly spaced values, which are then indices. */
  readonly categories?: readonly string[];
}

export interface Scale {
  /** The position of a value, px. */
  readonly at: (value: number) => number;
  readonly ticks: readonly { readonly value: number; readonly text: string }[];
}

export const numberText = (value: number): string =>
  value < 1000 ? significant(value) : grouped(value);

const roundNumbers = Array.from({ length: 22 }, (_, power) =>
  [1, 2, 5].map((n) => n * 10 ** (power - 9)),
).flat();

/** The smallest range with round bounds that contains all values. */
function roundRange(values: readonly number[]): readonly [number, number] {
  const low = roundNumbers.findLast((n) => n <= Math.min(...values)) ?? 1;
  return [low, roundNumbers.find((n) => n > Math.max(low, ...values)) ?? 1e12];
}

/** A scale that contains all values. A linear one contains 0 too. */
export function scaleOf(
  { categories, isLogarithmic, unit, includes = [] }: Axis,
  plotted: readonly number[],
  fromPx: number,
  toPx: number,
): Scale {
  const values = [...plotted, ...includes];
  const ticksAt = (own: readonly number[]): Scale['ticks'] =>
    own.map((value) => ({ value, text: unit ? amountInWords(value, unit) : numberText(value) }));
  const between = (low: number, high: number) => (value: number) =>
    fromPx + ((toPx - fromPx) * (value - low)) / (high - low);
  if (categories !== undefined) {
    const every = Math.ceil(categories.length / 8);
    const room = Math.floor((every * (toPx - fromPx)) / categories.length / 7);
    const ticks = categories.map((text, value) => ({
      value,
      text: value % every === 0 ? shorten(text, room) : '',
    }));
    return { at: between(-0.5, categories.length - 0.5), ticks };
  }
  const positive = values.filter((value) => value > 0);
  if (isLogarithmic && positive.length > 0) {
    const [low, high] = roundRange(positive);
    const at = between(Math.log10(low), Math.log10(high));
    const digits = high / low > (unit ? 200 : 1000) ? [1] : [1, 2, 5];
    const round = multiples(Math.floor(Math.log10(low)), Math.log10(high), 1).flatMap((power) =>
      digits.map((digit) => digit * 10 ** power),
    );
    return {
      at: (value) => at(Math.log10(Math.max(low, value))),
      ticks: ticksAt(round.filter((value) => value >= low && value <= high)),
    };
  }
  const low = values.reduce((a, b) => Math.min(a, b), 0);
  const high = 1.06 * values.reduce((a, b) => Math.max(a, b), 0) || 1;
  return {
    at: between(low, high),
    ticks: ticksAt(multiples(low, high, niceStep((high - low) / 7))),
  };
}
