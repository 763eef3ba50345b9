/** Reads the fields of decoded messages, whichever of JSON, MessagePack and protobuf they were. */

import { memoized } from '#packages/core/memoized';
import { isLong } from '#reports/trace/message-fields';
import { parseJson } from '#reports/trace/message-text';
import { crc32 } from './crc32.ts';

const textOf = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString();

/** False if `opened` would return the value itself. */
export const mayBeEmbedded = (value: unknown): boolean =>
  typeof value === 'string'
    ? value[0] === '{' || value[0] === '[' || value.startsWith('eyJ')
    : value instanceof Uint8Array && (value[0] === 0x7b || value[0] === 0x5b);

/** An envelope may hold its message as JSON in a string, in bytes or, from Go, in base64. */
export function opened(value: unknown): unknown {
  if (!mayBeEmbedded(value)) return value;
  if (typeof value !== 'string') return opened(textOf(value as Uint8Array));
  return (
    parseJson(value.startsWith('eyJ') ? Buffer.from(value, 'base64').toString() : value) || value
  );
}

/** The two fields of `prev_index + count`, or else the only one. */
export const addendsOf = (path: string): string[] => path.split(/ \+ (?!\d+$)/);

/** Splits `next_index - 1` or `prev_index ?? -1`. */
export function withoutOffset(path: string): [path: string, offset: number, omitted: number] {
  if (path.endsWith(' ?? -1')) return [path.replace(' ?? -1', '?'), 0, -1];
  const [, field = path, sign] = /^(.*) ([+-]) 1$/.exec(path) ?? [];
  return [field, sign ? Number(`${sign}1`) : 0, 0];
}

/** Marks a part of a ballot in which the lower value wins. */
export const descending = / desc$/;

export const stepsOf = memoized((path): readonly string[] =>
  withoutOffset(path.replace(descending, ''))[0].replace(/\?$/, '').split('.'),
);

/** Undefined if there is no such field. */
export function valueAt(root: unknown, steps: readonly string[], open = opened): unknown {
  let value = root;
  for (const step of steps) {
    const parent = open(value);
    if (typeof parent !== 'object' || parent === null || !Object.hasOwn(parent, step))
      return undefined;
    value = (parent as Record<string, unknown>)[step];
  }
  return value;
}

/** Undefined for a list, a structure or null. */
export function scalarText(value: unknown): string | undefined {
  // With a fixed number of digits, fractions are ordered by their two integers.
  if (typeof value === 'number') return Number.isInteger(value) ? String(value) : value.toFixed(9);
  if (typeof value === 'string') return value;
  if (typeof value === 'boolean' || typeof value === 'bigint' || isLong(value))
    return value.toString();
  return value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : undefined;
}

/** Whether a field's value meets a condition of `when`. */
export const isWanted = (value: unknown, wanted: string | number | boolean): boolean =>
  wanted === '*'
    ? value !== null && value !== undefined
    : (!wanted && !value) || scalarText(value) === String(wanted);

/** Whether a message meets all conditions of `when`. */
export const meets = (
  message: unknown,
  when: Readonly<Record<string, string | number | boolean>> = {},
): boolean =>
  Object.entries(when).every(([path, wanted]) => isWanted(valueAt(message, stepsOf(path)), wanted));

export function integerOf(value: unknown): number | undefined {
  const number = typeof value === 'number' ? value : Number(scalarText(value) || Number.NaN);
  return Number.isSafeInteger(number) ? number : undefined;
}

const depthMax = 32;

/**
 * A value that was stored and read back may differ in the order of its fields, and in whether it
 * omits those that are empty or zero. Neither changes its checksum.
 */
export function checksumOf(given: unknown, depth = 0): number {
  if (!mayBeEmbedded(given)) return checksumOfOpened(given, depth);
  if (depth > 0) return checksumOfOpened(opened(given), depth);
  return checksumOfEmbedded(typeof given === 'string' ? given : textOf(given as Uint8Array));
}

/** A leader sends each entry to every follower, and often again. */
const checksumOfEmbedded = memoized((text) => checksumOfOpened(opened(text), 0));

function checksumOfOpened(value: unknown, depth: number): number {
  if (!value || depth > depthMax) return 0;
  if (typeof value === 'number' && value === value >>> 0) return value;
  if (value instanceof Uint8Array) return crc32(value);
  const text = scalarText(value);
  if (text !== undefined) return /^\d{1,9}$/.test(text) ? Number(text) : crc32(text);
  let sum = 0;
  if (Array.isArray(value)) {
    for (const item of value) sum = Math.imul(sum + 1, 0x01000193) ^ checksumOf(item, depth + 1);
    return sum >>> 0;
  }
  for (const name of Object.keys(value)) {
    const own = checksumOf((value as Record<string, unknown>)[name], depth + 1);
    if (own !== 0) sum += crc32(name, own);
  }
  return sum >>> 0;
}

const tupleItemsMax = 12;

/** Whether an array may be a tuple: it is short, and its items are not structures of one shape. */
export function mayBeTuple(items: readonly unknown[]): boolean {
  if (items.length < 2 || items.length > tupleItemsMax) return false;
  if (items.some((one) => !one || scalarText(one) !== undefined)) return true;
  return new Set(items.map((one) => Object.keys(one as object)[0])).size > 1;
}

/**
 * The value of `entryIndex` for an entry whose slot is its key in a map, or its place in a list.
 */
export const entryKey = '$key';

/** Returns the entries of a list or a map, each with `entryKey`. Undefined for any other value. */
export function keyedEntries(value: unknown): object[] | undefined {
  const container = opened(value) || [];
  if (scalarText(container) !== undefined) return undefined;
  const items = Object.entries(container).map(([key, one]) => [key, opened(one)] as const);
  if (items.some(([, one]) => scalarText(one) !== undefined)) return undefined;
  return items.flatMap(([key, one]) => (one ? { ...one, [entryKey]: key } : []));
}

/** The paths of a message's fields with their values, the outermost first. */
export function fieldsIn(root: unknown): Map<string, unknown> {
  const found = new Map<string, unknown>();
  const queue: [prefix: string, value: unknown, depth: number][] = [['', opened(root), 0]];
  for (const [prefix, value, depth] of queue) {
    if (!value || scalarText(value) !== undefined || depth > 6) continue;
    const fields = Array.isArray(value) && !mayBeTuple(value) ? value.slice(0, 4) : value;
    for (const [name, field] of Object.entries(fields).slice(0, 64)) {
      if (found.size > 500) return found;
      const inner = opened(field);
      found.set(prefix + name, inner);
      queue.push([`${prefix}${name}.`, inner, depth + 1]);
    }
  }
  return found;
}
