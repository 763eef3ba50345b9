/** Converts EDN values to the JSON values that operations hold. */

import { type Edn, EdnMap, EdnParser, EdnSet, EdnTagged } from './edn-parser.ts';

/**
 * Converts to JSON. Keywords, symbols and characters become strings, lists arrays, sets sorted
 * arrays, maps objects, tagged values their content, and large integers strings of digits. A map
 * whose keys would collide becomes an array of pairs.
 */
export function plain(value: Edn): unknown {
  if (typeof value === 'string') return detached(value);
  if (typeof value === 'bigint') return String(value);
  if (value instanceof EdnTagged) return plain(value.value);
  if (value instanceof EdnMap) return plainMap(value);
  if (value instanceof EdnSet) return sorted(value.items.map(plain));
  if (isSequence(value)) return value.map(plain);
  return value;
}

/** From this length on, a substring keeps its whole parent string alive in V8. */
const sharedLength = 13;

/** Copies a substring, so that its parent can be garbage-collected. */
export const detached = (text: string): string =>
  text.length < sharedLength ? text : ` ${text}`.slice(1);

const isNumbers = (values: readonly unknown[]): values is readonly number[] =>
  values.every((value) => typeof value === 'number');

/** Sorts into a canonical order. */
function sorted(values: readonly unknown[]): readonly unknown[] {
  if (isNumbers(values)) return values.toSorted((a, b) => a - b);
  const texts = values.map((value) => [JSON.stringify(value), value] as const);
  return texts.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);
}

function plainMap(map: EdnMap): unknown {
  const pairs = map.entries.map(([key, value]) => [plain(key), plain(value)] as const);
  const named = new Map(pairs.map(([key, value]) => [asName(key), value]));
  return named.size === pairs.length ? Object.fromEntries(named) : sorted(pairs);
}

const asName = (key: unknown): string => (typeof key === 'string' ? key : JSON.stringify(key));

export const isSequence = (value: Edn): value is readonly Edn[] => Array.isArray(value);

/** A tuple of jepsen.independent, however its namespace is spelled. */
const tupleTag = /\bindependent[./][\w.]*tuple$/i;

export interface Keyed {
  readonly key?: unknown;
  readonly value: unknown;
}

/**
 * Splits a value that is tagged as a `[key value]` tuple; any other value is unchanged. Undefined
 * for a malformed tuple.
 */
export function splitTuple(value: Edn): Keyed | undefined {
  if (!(value instanceof EdnTagged) || !tupleTag.test(value.tag)) return { value: plain(value) };
  const inside = value.value;
  if (inside instanceof EdnMap) {
    const fields = new Map(inside.entries);
    if (!fields.has('key')) return undefined;
    return { key: plain(fields.get('key') ?? null), value: plain(fields.get('value') ?? null) };
  }
  if (!isSequence(inside) || inside.length !== 2) return undefined;
  return { key: plain(inside[0] ?? null), value: plain(inside[1] ?? null) };
}

/** The value of a text that is exactly one EDN value; otherwise undefined. */
export function ednOf(text: string): unknown {
  try {
    const parser = new EdnParser(text);
    const value = plain(parser.value());
    return parser.next() === undefined ? value : undefined;
  } catch {
    return undefined;
  }
}
