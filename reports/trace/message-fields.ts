/** Turns what a decoder returns into JSON of a limited size. */

import { shorten } from '../kit/text.ts';
import { bytesText, parseJson } from './message-text.ts';

const depthMax = 12;

/** The 64-bit integers of protobufjs. */
export const isLong = (value: unknown): value is { toNumber(): number; toString(): string } =>
  typeof (value as { toNumber?: unknown } | undefined)?.toNumber === 'function';

/** Beyond 2^53, as a string. */
const integerOf = (digits: string): number | string =>
  Number.isSafeInteger(Number(digits)) ? Number(digits) : digits;

export function fieldsOf(message: unknown, limits = { values: 2000, characters: 2000 }): unknown {
  let left = limits.values;
  const convert = (value: unknown, depth: number): unknown => {
    left -= 1;
    if (typeof value === 'string') return shorten(value, limits.characters);
    if (typeof value === 'bigint') return integerOf(String(value));
    if (typeof value !== 'object' || value === null) return value;
    if (value instanceof Date) return value.toJSON();
    if (isLong(value)) return integerOf(value.toString());
    if (depth === depthMax || left < 0) return '…';
    if (value instanceof Uint8Array) {
      const text = bytesText(value);
      // The command in a log entry is often JSON.
      return convert((text.startsWith('{') && parseJson(text)) || text, depth + 1);
    }
    if (Array.isArray(value)) {
      const items = value.slice(0, left).map((one) => convert(one, depth + 1));
      return items.length < value.length ? [...items, '…'] : items;
    }
    const names = Object.keys(value);
    // A copy is much faster than a new object, and keeps a field named `__proto__`.
    const copy: Record<string, unknown> =
      names.length > limits.values
        ? Object.fromEntries(Object.entries(value).slice(0, limits.values))
        : { ...value };
    for (const name of names.slice(0, limits.values)) copy[name] = convert(copy[name], depth + 1);
    return copy;
  };
  return convert(message, 0);
}
