/** Validates a test's spec, and explains what is wrong with invalid input. */

import type { z } from 'zod';
import { maskText } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { specSchema, type TestSpec } from '../../system-kind/spec.ts';

export { faultStreamIn, specSchema, streamIn, type TestSpec } from '../../system-kind/spec.ts';

/** Throws BadInput that names every field that is wrong, its value and what is allowed. */
export function parseSpec(input: unknown, source: string): TestSpec {
  const parsed = specSchema.safeParse(input);
  if (parsed.success) return parsed.data;
  throw new BadInput(describeIssues(parsed.error, input, source));
}

/** Whether the test has variables of `--env`. */
export const hasOwnVariables = ({ env = {} }: TestSpec): boolean => Object.keys(env).length > 0;

/** The value at a path inside a JSON value, or undefined. */
function valueAt(input: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (value, step) =>
      typeof value === 'object' && value !== null ? Reflect.get(value, step) : undefined,
    input,
  );
}

/** The maximum length of a value in a message. */
const shownMax = 120;

function shown(value: unknown): string {
  const text = maskText(JSON.stringify(value) ?? 'nothing');
  return text.length <= shownMax ? text : `${text.slice(0, shownMax - 1)}…`;
}

/** One line per issue: the field, the problem and the value. */
export function describeIssues(error: z.ZodError, input: unknown, source: string): string {
  const lines = error.issues.map((issue) => {
    const field = issue.path.map(String).join('.') || '(the whole value)';
    return `  ${field}: ${issue.message}; got ${shown(valueAt(input, issue.path))}`;
  });
  return `${source} is not valid:\n${lines.join('\n')}`;
}

/**
 * Outlines a JSON value for a user who gave the wrong file:
 * `an object with the fields name, version`.
 */
export function outlineOf(value: unknown): string {
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value !== 'object' || value === null) return shown(value);
  const names = Object.keys(value);
  const more = names.length > 5 ? ' and more' : '';
  return names.length === 0
    ? 'an object without fields'
    : `an object with the fields ${names.slice(0, 5).join(', ')}${more}`;
}
