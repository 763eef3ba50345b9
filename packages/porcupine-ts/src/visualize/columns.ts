/**
 * Compresses numeric columns into strings. Neighbouring values are usually close, so they are
 * delta-encoded as zigzag varints: base-64 characters with five data bits and a continuation bit,
 * least significant first. Most take one or two characters.
 */

/**
 * `text` encodes the values multiplied by `scale`. Values that would not round-trip stay an array.
 */
export type Column = readonly (number | null)[] | { readonly scale: number; readonly text: string };

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const base = 32;
const nullMark = '.';
/** Keeps zigzag-encoded deltas within the safe integers. */
const maxMagnitude = 2 ** 51;
/** For whole numbers, tenths, thousandths (µs in ms), millionths (ns in ms). */
const scales = [1, 10, 1000, 1e6];
/** Shorter arrays are not worth encoding. */
const minLength = 8;

function digits(difference: number): string {
  // The sign in the lowest bit.
  let rest = difference < 0 ? -2 * difference - 1 : 2 * difference;
  let text = '';
  do {
    const digit = rest % base;
    rest = Math.floor(rest / base);
    text += alphabet.charAt(rest > 0 ? digit + base : digit);
  } while (rest > 0);
  return text;
}

const roundTrips =
  (scale: number) =>
  (value: number | null): boolean => {
    if (value === null) return true;
    if (Object.is(value, -0)) return false;
    const scaled = Math.round(value * scale);
    return Math.abs(scaled) < maxMagnitude && Object.is(scaled / scale, value);
  };

/** Lossless. */
export function encode(values: readonly (number | null)[]): Column {
  const scale = scales.find((one) => values.every(roundTrips(one)));
  if (values.length < minLength || scale === undefined) return values;
  let before = 0;
  let text = '';
  for (const value of values) {
    if (value === null) {
      text += nullMark;
      continue;
    }
    const scaled = Math.round(value * scale);
    text += digits(scaled - before);
    before = scaled;
  }
  return { scale, text };
}

const digitOf: ReadonlyMap<string, number> = new Map(
  Array.from(alphabet, (character, digit) => [character, digit] as const),
);

/** The inverse of `encode`. */
export function decode(column: Column): readonly (number | null)[] {
  if (!('text' in column)) return column;
  const values: (number | null)[] = [];
  let before = 0;
  let number = 0;
  let unit = 1;
  for (const character of column.text) {
    if (character === nullMark) {
      values.push(null);
      continue;
    }
    const digit = digitOf.get(character) ?? 0;
    number += (digit % base) * unit;
    unit *= base;
    if (digit >= base) continue;
    before += number % 2 === 0 ? number / 2 : -(number + 1) / 2;
    values.push(before / column.scale);
    number = 0;
    unit = 1;
  }
  return values;
}

/** `decode` for a column without nulls. */
export const decodeNumbers = (column: Column): readonly number[] =>
  decode(column).map((value) => value ?? 0);
