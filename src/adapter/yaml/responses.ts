/** A response in any protocol, and the rules of a YAML adapter that match one. */

import { parseExactJson } from '#packages/core/large-integers';
import { withoutPadding } from '#workloads/value-size';
import { filled, type Values } from '../template.ts';
import type { Code, Condition, Rule } from './schema.ts';

export interface Response {
  /** The HTTP status, the name of the gRPC status, or the Redis reply or error. */
  readonly code: Code;
  /** The body. A gRPC message is converted to JSON. */
  readonly text: string | null;
  /** A gRPC message without its absent fields of explicit presence, whose defaults `text` has. */
  readonly present?: string | undefined;
  readonly isError: boolean;
  readonly header?: (name: string) => string | null | undefined;
}

const excerptLength = 300;

/** A Redis reply is its own code, and is shown once. */
export const excerpt = ({ code, text, present, header }: Response): string =>
  !text || (header === undefined && text === `${code}`)
    ? `${code}`.slice(0, excerptLength)
    : `${code}: ${(present ?? text).slice(0, excerptLength).trimEnd()}`;

/** Undefined if the text is not JSON. */
export function parseJson(text: string | null): unknown {
  try {
    // An exception for every `OK` would cost more than the rest of the request.
    return text && /^\s*[-\d"[{tfn]/.test(text) ? parseExactJson(text) : undefined;
  } catch {
    return undefined;
  }
}

const child = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, name)
    ? Reflect.get(value, name)
    : undefined;

/**
 * Follows a path such as `kvs[0].value` or `data.{key}`; undefined if it leads nowhere. The path is
 * split before its placeholders are filled, so keys may contain dots. A top-level field whose own
 * name has dots is found too.
 */
export function valueAt(body: unknown, path: string, values: Values): unknown {
  const whole = child(body, filled(path, values));
  if (whole !== undefined) return whole;
  const steps = path.match(/(?:\{[^{}]*\}|[^.[\]])+/g) ?? [];
  return steps.map((step) => filled(step, values)).reduce(child, body);
}

const fieldOf = (text: string | null, path: string, values: Values): unknown =>
  valueAt(parseJson(text), path, values);

/** The members of `google.protobuf.Value` are also found by their names in camel case. */
const camelCaseMember = /\b(?:null|number|string|bool|struct|list)Value\b/;

export function fieldIn({ text, present }: Response, path: string, values: Values): unknown {
  return fieldOf(
    present === undefined || camelCaseMember.test(path) ? text : present,
    path,
    values,
  );
}

/** Not one of the values that servers put into an unused error field. */
export const isSet = (value: unknown): boolean =>
  Array.isArray(value) ? value.length > 0 : Boolean(value);

export const conditionsOf = (...rules: readonly (Rule | undefined)[]): readonly Condition[] =>
  ([] as (Code | Condition)[])
    // `flatMap` is ten times slower, and this runs for every response.
    .concat(...rules.filter((rule) => rule !== undefined))
    .map((one) => (typeof one === 'object' ? one : { status: one }));

/** A Redis error also matches by its first words. */
const hasStatus = ({ code }: Response, status: Code | readonly Code[]): boolean =>
  (typeof status === 'object' ? status : [status]).some(
    (one) => `${code}` === `${one}` || `${code}`.startsWith(`${one} `),
  );

const contains = (text: string, part: string): boolean =>
  text.includes(part) && (withoutPadding(part) !== part || withoutPadding(text).includes(part));

/** `accepts` tests a `field` that has no `is`. */
export function satisfies(
  response: Response,
  { status, has, lacks, field, is }: Condition,
  values: Values,
  accepts: (found: unknown) => boolean = isSet,
): boolean {
  if (status !== undefined && !hasStatus(response, status)) return false;
  const text = response.text ?? `${response.code}`;
  if (has !== undefined && !contains(text, filled(String(has), values))) return false;
  if (lacks !== undefined && contains(text, filled(String(lacks), values))) return false;
  if (field === undefined) return true;
  const found = fieldIn(response, field, values);
  if (is === undefined) return accepts(found);
  // As in generated code, an absent protobuf field equals its default.
  const actual = found === undefined ? fieldOf(response.text, field, values) : found;
  return (
    (typeof actual === 'string' ? actual : JSON.stringify(actual)) === filled(String(is), values)
  );
}

/**
 * Whether a response is a success. An error status is one only if `ok` names it. A field of `ok`
 * may be null, as in Rust's `{"Ok":null}`, and even false if it is `valueField`, which holds the
 * result.
 */
export function isSuccess(
  response: Response,
  ok: Rule | undefined,
  values: Values,
  valueField?: string,
): boolean {
  if (ok === undefined) return !response.isError;
  return conditionsOf(ok).some((condition) => {
    if (response.isError && condition.status === undefined) return false;
    const accepts = (found: unknown): boolean =>
      found !== undefined && (found !== false || condition.field === valueField);
    return satisfies(response, condition, values, accepts);
  });
}
