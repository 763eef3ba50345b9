/**
 * Fault intensities, as written on the command line and in reports: `80 ms`, `5 %`, `2 times`,
 * `10 kB/s`.
 */

import type { Quantity } from '#nemesis/quantity';
import { parseDuration } from '#packages/core/duration';
import { byteSize, duration, significant } from './text.ts';

export type Unit = Quantity['unit'];

/** The allowed suffixes and their factors. */
const factors: Readonly<Record<Unit, Readonly<Record<string, number>>>> = {
  ms: { '': 1, ms: 1, s: 1000 },
  share: { '': 1, '%': 0.01 },
  times: { '': 1, x: 1, times: 1 },
  'bytes/s': { '': 1, 'B/s': 1, 'kB/s': 1e3, 'MB/s': 1e6 },
};

/** Undefined unless the text is a positive amount in this unit. */
export function readAmount(text: string, unit: Unit): number | undefined {
  const [, number, suffix = ''] = /^\s*(\d+(?:\.\d+)?|\.\d+)\s*(\D*?)\s*$/.exec(text) ?? [];
  const factor = factors[unit][suffix];
  const withUnit = unit === 'ms' ? parseDuration(text) : undefined;
  const amount = withUnit ?? Number(number) * (factor ?? Number.NaN);
  return amount > 0 && Number.isFinite(amount) ? amount : undefined;
}

/** For a message: `ms, s`. */
export const suffixesOf = (unit: Unit): string =>
  Object.keys(factors[unit])
    .filter((suffix) => suffix !== '')
    .join(', ');

export function amountInWords(amount: number, unit: Unit): string {
  switch (unit) {
    case 'ms':
      return duration(amount);
    case 'share':
      return `${significant(amount * 100)} %`;
    case 'times':
      return `${significant(amount)} times`;
    case 'bytes/s':
      return `${byteSize(amount)}/s`;
  }
}
