/** Extracts the function and argument from a record that holds a whole operation. */

import { literal, type Mapping, mapFlag } from './field-map.ts';
import { isRead, mayCount, needsValue } from './functions.ts';
import { isOutcomeName } from './outcomes.ts';
import type { Field, Sorted } from './record-fields.ts';
import { badLine, type Files, show } from './source.ts';
import { abbreviateCas, isZero } from './whole.ts';

export interface Request {
  readonly f: string;
  readonly argument: unknown;
  readonly fields: Sorted;
  readonly line: number;
}

/** The function numbers of Porcupine's and MIT's key-value tests. */
const numbered = ['get', 'put', 'append'];

/** `; not understood: "a", "b"`, or nothing. */
export const listUnread = (unread: readonly Field[]): string =>
  unread.length === 0 ? '' : `; not understood: ${unread.map(({ name }) => show(name)).join(', ')}`;

/** Throws BadInput if the function or a necessary argument is missing. */
export function requestOf(
  file: string | Files,
  given: Sorted,
  line: number,
  mapping: Mapping,
): Request {
  const f = functionOf(file, given, line);
  const fields = mayCount(f) ? withCounterResult(given) : given;
  const argument = isRead(f) ? null : argumentOf(f, fields, mapping);
  if (argument !== undefined || !needsValue(f)) {
    return { f, argument: argument ?? null, fields, line };
  }
  const isHalf = f === 'cas' && fields.value !== undefined;
  const meaning = isHalf ? 'expected' : 'value';
  throw badLine(file, line, {
    problem: `no field holds the ${isHalf ? 'expected value' : 'argument'} of ${show(f)}${listUnread(fields.unread)}`,
    allowed: f === 'cas' ? '"from" and "to", or "expected" and "value"' : 'a field such as "value"',
    next: `Name the field with ${mapFlag(`${fields.unread[0]?.name ?? 'FIELD'}=${meaning}`)}. If the recorder omits an empty one, use ${mapFlag(`${meaning}:=null`)} (or 0)`,
  });
}

function functionOf(file: string | Files, fields: Sorted, line: number): string {
  const { name = '', value: given } = fields.function ?? {};
  if (typeof given === 'string' && given.trim() !== '')
    return abbreviateCas(given.trim().toLowerCase());
  if (typeof given !== 'number') {
    throw badLine(file, line, {
      problem: `no field names the operation${listUnread(fields.unread)}`,
      allowed: 'a function, such as "op": "read", beside the start and the end',
      next: `Name the field with ${mapFlag(`${fields.unread[0]?.name ?? 'FIELD'}=function`)}`,
    });
  }
  const f = fields.key === undefined ? undefined : numbered[given];
  const doubt = f === undefined ? 'is not known' : contradiction(f, fields);
  if (f !== undefined && doubt === undefined) return f;
  throw badLine(file, line, {
    problem: `the function ${show(name)}: ${given} ${doubt}`,
    allowed: 'names of functions, or with a key 0 for get, 1 for put and 2 for append',
    next: `Say what the numbers mean, as in ${mapFlag(`${name}:0=put`, `${name}:1=get`)}`,
  });
}

/** Evidence that a recorder numbers its functions in another way than Porcupine's tests. */
function contradiction(f: string, fields: Sorted): string | undefined {
  const { value, result, isValueRequested } = fields;
  const hasArgument = !isZero(value?.value);
  if (f === 'get') {
    const isArgument = hasArgument && (isValueRequested === true || result !== undefined);
    return isArgument ? `would be get, but has the argument ${show(value?.value)}` : undefined;
  }
  const isEmpty = !hasArgument && value?.value !== 0;
  if (f === 'append' && isEmpty) return 'would be append, but has no argument';
  return hasArgument || isZero(result?.value)
    ? undefined
    : `would be ${f}, but has no argument and returns ${show(result?.value)}`;
}

/** For an increment, the new value, the old value or a value next to the amount is the response. */
function withCounterResult(fields: Sorted): Sorted {
  const { new: after, expected: before, ...others } = fields;
  const beside = fields.amount === undefined || fields.isValueRequested ? undefined : fields.value;
  const result = [fields.result, after, before, beside].find(
    (one) => (one?.value ?? null) !== null,
  );
  return result === undefined ? others : { ...others, result };
}

function argumentOf(f: string, fields: Sorted, mapping: Mapping): unknown {
  const valueOr = (meaning: 'value' | 'expected'): unknown => {
    if (fields[meaning] !== undefined) return fields[meaning].value;
    const omitted = needsValue(f) ? mapping.codesOf(meaning)?.get('') : undefined;
    return omitted === undefined || isOutcomeName(omitted) ? undefined : literal(omitted);
  };
  const [value, from, to] = [valueOr('value'), valueOr('expected'), fields.new?.value];
  const amount = fields.amount?.value;
  if (f !== 'cas') {
    if (amount !== undefined && to !== undefined && to !== null) return { from, to, amount };
    return [amount, value, to].find((one) => one !== undefined && one !== null) ?? value;
  }
  // In a table every row has every column.
  if (Array.isArray(value) && (from ?? to ?? null) === null) return value;
  if (from === undefined) return to === undefined ? undefined : [value ?? null, to];
  const next = to ?? value ?? to;
  return next === undefined ? undefined : [from, next];
}
