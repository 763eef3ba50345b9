/** Orders terms and ballots, such as `7` or `(7, n2)`, by their integers from left to right. */

import { memoized } from '#packages/core/memoized';

/** Ranks of one format are totally ordered. */
export interface Rank {
  /** The text up to the last of `parts`, with 0 for each of them. */
  readonly format: string;
  readonly parts: readonly bigint[];
}

/**
 * An integer in group 1 or 2, or a hexadecimal ID, whose digits are no decimal integers. A dash
 * after a word or a number is a separator.
 */
const token =
  /\b(0x[\da-f]+)\b|(?<![\da-z])(?=[a-f]*\d+[a-f])[\da-f]+(?![\da-z])|((?:(?<!\w)-)?\d+)/gi;

/** NaN unless the text has 1 to 15 digits and nothing else. */
function plainInteger(text: string): number {
  if (text.length === 0 || text.length > 15) return Number.NaN;
  let value = 0;
  for (let at = 0; at < text.length; at += 1) {
    const digit = text.charCodeAt(at) - 48;
    if (digit < 0 || digit > 9) return Number.NaN;
    value = 10 * value + digit;
  }
  return value;
}

/**
 * One rank for each integer, made of it and those before it. So `(9, bob)` and `(10, alice)` have a
 * format in common.
 */
export const ranksOf = memoized((text): readonly Rank[] => {
  if (plainInteger(text) >= 0) return [{ format: '0', parts: [BigInt(text)] }];
  const ranks: Rank[] = [];
  let end = 0;
  for (const { index, 1: hexadecimal, 2: integer = hexadecimal } of text.matchAll(token)) {
    if (integer === undefined) continue;
    const { format = '', parts = [] } = ranks.at(-1) ?? {};
    ranks.push({
      format: `${format}${text.slice(end, index)}0`,
      parts: [...parts, BigInt(integer)],
    });
    end = index + integer.length;
  }
  return ranks;
});

export function isBelow(a: Rank, b: Rank | undefined): boolean {
  if (a.format !== b?.format) return false;
  const at = a.parts.findIndex((part, i) => part !== b.parts[i]);
  return (a.parts[at] ?? 0n) < (b.parts[at] ?? 0n);
}

export function precedes(a: string, b: string): boolean {
  if (a === b) return false;
  const difference = plainInteger(a) - plainInteger(b);
  if (!Number.isNaN(difference)) return difference < 0;
  const later = ranksOf(b);
  return ranksOf(a).some((rank, i) => isBelow(rank, later[i]));
}
