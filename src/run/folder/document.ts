/** Reads the JSON documents that Dissent stores. */

import { readFileSync } from 'node:fs';
import type { z } from 'zod';
import { BadInput, messageOf } from '#packages/core/errors';
import { utf8Text } from '#packages/core/user-files/text';
import { describeIssues } from '../spec/spec.ts';
import { migratedDocument } from './migrate/index.ts';

/** Throws BadInput that names `source`. */
export function parseJson(text: string, source: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new BadInput(`${source} is not JSON: ${messageOf(error)}`);
  }
}

/**
 * Reads a JSON file that Dissent has stored. Throws BadInput for a newer format, and for a file
 * that cannot be read or parsed; `advice` ends that message.
 */
export function readDocument(file: string, advice = ''): unknown {
  let value: unknown;
  try {
    value = JSON.parse(utf8Text(readFileSync(file)));
  } catch (error) {
    throw new BadInput(`cannot read ${file}: ${messageOf(error)}${advice}`, { cause: error });
  }
  return migratedDocument(value, file);
}

/** Throws BadInput that lists what does not match the schema. */
export function validated<T>(schema: z.ZodType<T>, value: unknown, source: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new BadInput(describeIssues(parsed.error, value, source));
}
