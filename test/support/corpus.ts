/** The recorded histories with known verdicts. They are not part of the repository. */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from 'mocha';
import { skip } from '#test/support/skip';

const folder = process.env['DISSENT_CORPUS'] ?? '';

/**
 * Returns the corpus folder. If it is missing, skips the test, or the suite when called from
 * `before`.
 */
export function corpusFolder(context: Context): string {
  if (existsSync(folder)) return folder;
  return skip(context, 'DISSENT_CORPUS names no folder of recorded histories');
}

/** The files with an extension anywhere below a folder, sorted. */
export const filesBelow = (below: string, extension: string): readonly string[] =>
  readdirSync(below, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .toSorted()
    .map((name) => join(below, name));
