/**
 * Records the directories that disappear from the nodes' data during a run, as when a server
 * deletes a stream or a table.
 */

import { existsSync, readFileSync } from 'node:fs';
import { readdir, stat, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { runFiles } from './run-files.ts';

export interface RemovedDirectory {
  readonly node: string;
  /** Relative to the node's data directory. */
  readonly path: string;
  /**
   * Since the Unix epoch; it was removed no later. For a real node, the last change of the parent
   * directory.
   */
  readonly byMs: number;
}

const dataOf = (folder: string, node: string): string => join(folder, 'nodes', node, 'data');

/**
 * Empty for a node on another host. All calls are asynchronous, because this process may be serving
 * the file system.
 */
async function directoriesIn(root: string): Promise<string[]> {
  const entries = await readdir(root, { recursive: true, withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) =>
    entry.isDirectory() ? join(entry.parentPath, entry.name) : [],
  );
}

/** Undefined unless the directory is gone and its parent is not. */
async function removedByMs(path: string): Promise<number | undefined> {
  const isGone = await stat(path).then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
  );
  return isGone ? (await stat(dirname(path)).catch(() => undefined))?.mtimeMs : undefined;
}

/**
 * For real nodes. Lists the directories now, and returns the function that records which of them
 * are gone.
 */
export async function watchDirectories(
  folder: string,
  nodes: readonly string[],
): Promise<() => Promise<void>> {
  const before = await Promise.all(nodes.map((node) => directoriesIn(dataOf(folder, node))));
  return async () => {
    const removed: RemovedDirectory[] = [];
    for (const [i, node] of nodes.entries()) {
      for (const path of before[i] ?? []) {
        const byMs = await removedByMs(path);
        if (byMs !== undefined)
          removed.push({ node, path: relative(dataOf(folder, node), path), byMs });
      }
    }
    await writeRemoved(folder, removed);
  };
}

/**
 * Lists the removed directories in the run folder, if there are any. Never rejects, because the
 * verdict does not depend on it.
 */
export async function writeRemoved(
  folder: string,
  removed: readonly RemovedDirectory[],
): Promise<void> {
  if (removed.length === 0) return;
  await writeFile(join(folder, runFiles.removed), JSON.stringify(removed)).catch(() => undefined);
}

/** Reads what `writeRemoved` wrote. Empty if the file is missing or damaged. */
export function readRemoved(folder: string): readonly RemovedDirectory[] {
  const file = join(folder, runFiles.removed);
  try {
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as RemovedDirectory[]) : [];
  } catch {
    // A full disk may have left a partial file.
    return [];
  }
}
