/** Finds the copies of the SDK that a node uses. */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { readAdapterYaml } from '../yaml/read.ts';
import { type Copy, copiesIn } from './copies.ts';
import { nodeFolder, packagePath } from './files.ts';

/** Dissent's own files, and those of other installed packages, are not the project's. */
const isInstalled = (folder: string): boolean =>
  folder.split(sep).includes('node_modules') || (folder + sep).startsWith(packagePath('sdk/'));

/** Also in the `src` of each folder, where a crate has them. */
export function copiesInAny(folders: readonly string[]): readonly Copy[] {
  const existing = folders
    .flatMap((one) => [one, join(one, 'src')])
    .filter((one) => existsSync(one));
  const distinct = new Set(existing.map((one) => realpathSync(one)));
  return [...distinct].filter((one) => !isInstalled(one)).flatMap(copiesIn);
}

const skippedFolder = /^(?:\..*|node_modules|target|vendor|venv|(?:dissent-)?store)$/;
const searchDepth = 3;

/** Without other projects, which have an adapter of their own. */
function foldersBelow(folder: string, depth: number): readonly string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && !skippedFolder.test(entry.name))
      .map(({ name }) => join(folder, name))
      .filter((one) => !['dissent.yaml', 'dissent.yml'].some((name) => existsSync(join(one, name))))
      .flatMap((one) => [one, ...(depth > 1 ? foldersBelow(one, depth - 1) : [])]);
  } catch {
    return [];
  }
}

/**
 * Looks where the adapter's build and command point, and failing that below its folder. Empty for
 * a server outside the node's folder. Throws BadInput for a file that is not YAML.
 */
export function copiesOfAdapter(file: string): readonly Copy[] {
  return copiesUsedBy(readAdapterYaml(file), dirname(resolve(file)));
}

/** Whether the node of this parsed adapter, whose folder is `root`, can stall its goroutines. */
export const hasStallingGlue = (adapter: unknown, root: string): boolean =>
  copiesUsedBy(adapter, root).some(({ path }) => basename(path) === 'dissent_stalls.go');

function copiesUsedBy(adapter: unknown, root: string): readonly Copy[] {
  const { stepped, maelstrom, build, command } = Object(adapter);
  const node = stepped ?? maelstrom;
  if (!node)
    return String(command).includes(nodeFolder) ? copiesInAny([join(root, nodeFolder)]) : [];
  const words = [build, node.command, node.module]
    .flat()
    .join(' ')
    .split(/[\s"'=:;]+/);
  const named = ['.', nodeFolder, ...words, ...words.map(dirname)];
  const copies = copiesInAny(named.map((one) => resolve(root, one)));
  return copies.length > 0 ? copies : copiesInAny(foldersBelow(root, searchDepth));
}
