/**
 * The data directories of a run's nodes. Databases preallocate hundreds of megabytes, which are of
 * no use once the run has passed.
 */

import fs, { appendFileSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runFiles } from './run-files.ts';

/** The most data that a run folder keeps, for all nodes together. */
export const keptDataMaxBytes = 20 * 2 ** 20;

/** Deletes the data directories if they exceed the limit, and notes that in the run's log. */
export function dropLargeData(folder: string): void {
  const directories = fs
    .globSync('nodes/*/data', { cwd: folder })
    .map((path) => join(folder, path));
  const bytes = directories
    .flatMap((directory) => readdirSync(directory, { recursive: true, withFileTypes: true }))
    .reduce((sum, { parentPath, name }) => sum + lstatSync(join(parentPath, name)).size, 0);
  if (bytes <= keptDataMaxBytes) return;
  for (const directory of directories) rmSync(directory, { recursive: true, force: true });
  const line = `deleted ${Math.round(bytes / 2 ** 20)} MiB of node data, because the run passed`;
  appendFileSync(join(folder, runFiles.log), `${new Date().toISOString()} ${line}\n`);
}
