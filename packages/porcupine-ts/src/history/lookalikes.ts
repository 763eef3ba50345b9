/** Detects misnamed fields: an unread field that resembles a missing one. */

import { isNil } from '../unknown-values.ts';
import type { RawOperation } from './collector.ts';
import type { OperationType } from './operation.ts';

type Field = keyof RawOperation;

const fields: ReadonlySet<string> = new Set<Field>([
  'index',
  'time',
  'type',
  'process',
  'f',
  'key',
  'value',
  'error',
  'node',
  'due',
]);

/** Other recorders' names for the fields that affect a verdict, in lower-case letters. */
const synonyms: readonly (readonly [Field, readonly string[]])[] = [
  [
    'value',
    'val values v arg args argument input output out result results res ret returned response reply answer amount delta'.split(
      ' ',
    ),
  ],
  ['key', 'k keys register object'.split(' ')],
  ['process', 'client clientid worker workerid thread threadid proc processid pid'.split(' ')],
  ['type', 'kind event status phase outcome'.split(' ')],
  ['f', 'op operation function func fn action method command cmd'.split(' ')],
];

/** Whether they differ by one insertion, deletion, substitution or transposition. */
function isTypo(name: string, field: string): boolean {
  if (field.length < 3 || Math.abs(name.length - field.length) > 1) return false;
  let start = 0;
  while (start < name.length && name[start] === field[start]) start += 1;
  const [a, b] = [name.slice(start), field.slice(start)];
  if (a.slice(1) === b.slice(1) || a.slice(1) === b || a === b.slice(1)) return true;
  return a[0] === b[1] && a[1] === b[0] && a.slice(2) === b.slice(2);
}

function intendedField(name: string): Field | undefined {
  const letters = name.toLowerCase().replace(/[^a-z]/g, '');
  for (const [field, others] of synonyms) {
    if (letters === field || others.includes(letters) || isTypo(letters, field)) return field;
  }
  return undefined;
}

const reads = /^(?:read|get|contains|dequeue|pop|acquire|release)$/;
const writes =
  /^(?:write|put|set|append|add|remove|insert|enqueue|push|send|cas|acquire|release|transfer)$/;

/**
 * Whether an operation does not need the field. A failure, the invocation of a read and the
 * completion of a write need no value: what other recorders put there (`"result": "OK"`,
 * `"result": 1`) only signals success, unless it is `false`.
 */
function isNeedless(
  type: OperationType | undefined,
  f: unknown,
  field: Field,
  value: unknown,
): boolean {
  if (field === 'key') return typeof value !== 'string' && typeof value !== 'number';
  if (field !== 'value' || value === false) return false;
  if (type !== 'invoke' && type !== 'ok') return true;
  return (type === 'invoke' ? reads : writes).test(String(f));
}

/**
 * Caches `intendedField`. It is bounded, so a file with many field names costs time, not memory.
 */
const cache = new Map<string, Field | undefined>();
const maxCached = 1000;

export interface Lookalike {
  readonly name: string;
  readonly field: Field;
}

/** Fields of an operation that are not read and probably stand for ones that are missing. */
export function lookalikesIn(
  raw: RawOperation,
  type: OperationType | undefined,
): readonly Lookalike[] {
  const found: Lookalike[] = [];
  for (const name in raw) {
    if (fields.has(name)) continue;
    if (!cache.has(name)) {
      if (cache.size >= maxCached) cache.clear();
      cache.set(name, intendedField(name));
    }
    const field = cache.get(name);
    const value: unknown = Reflect.get(raw, name);
    if (field === undefined || !isNil(raw[field]) || isNil(value)) continue;
    if (isNeedless(type, raw.f, field, value)) continue;
    if (found.every((one) => one.field !== field)) found.push({ name, field });
  }
  return found;
}
