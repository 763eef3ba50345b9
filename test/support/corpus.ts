/** The recorded histories with known verdicts. They are not part of the repository. */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Context } from 'mocha';
import { skip } from '#test/support/skip';

const repository = fileURLToPath(new URL('../..', import.meta.url));

/** `DISSENT_CORPUS`, default `../shared/histories` beside the repository. */
const folder = process.env['DISSENT_CORPUS'] ?? join(repository, '..', 'shared', 'histories');

/**
 * Returns the corpus folder. If it is missing, skips the test, or the suite when called from
 * `before`.
 */
export function corpusFolder(context: Context): string {
  if (existsSync(folder)) return folder;
  return skip(context, `no histories in ${folder}; set DISSENT_CORPUS to the folder that has them`);
}

/** The files with an extension anywhere below a folder, sorted. */
export const filesBelow = (below: string, extension: string): readonly string[] =>
  readdirSync(below, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .toSorted()
    .map((name) => join(below, name));
