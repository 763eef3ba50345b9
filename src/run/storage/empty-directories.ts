/** Finds the real nodes that have stored nothing in their data directories. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { History } from '#packages/core/history/operation';
import type { SystemKind } from '../../system-kind/system.ts';
import type { Circumstances } from '../folder/folder.ts';
import { restartedNodes } from './never-stored.ts';

const hasFiles = async (dataDir: string): Promise<boolean> => (await readdir(dataDir)).length > 0;

/**
 * Returns the real nodes that have stored nothing in their data directories. Looks only after a
 * restart. A directory that is elsewhere or unreadable counts as used.
 */
export async function emptyDirectories(
  { hasStored = hasFiles }: SystemKind,
  folder: string,
  nodes: readonly string[],
  history: History,
): Promise<Pick<Circumstances, 'neverStored'>> {
  const neverStored: string[] = [];
  for (const node of restartedNodes(history).length > 0 ? nodes : []) {
    const isUsed = await hasStored(join(folder, 'nodes', node, 'data')).catch(() => true);
    if (!isUsed) neverStored.push(node);
  }
  return neverStored.length > 0 ? { neverStored } : {};
}
