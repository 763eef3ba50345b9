/** The files of simulated programs that this process has loaded, and keeps for later runs. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import module from 'node:module';
import { dirname, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

const stamps = new Map<string, string>();

function stampOf(file: string): string {
  const stats = statSync(file, { throwIfNoEntry: false });
  return `${stats?.mtimeMs} ${stats?.size}`;
}

export function readSource(file: string): Buffer {
  stamps.set(file, stampOf(file));
  return readFileSync(file);
}

/** Without a byte order mark. */
export const readText = (file: string): string =>
  readSource(file)
    .toString()
    .replace(/^\ufeff/, '');

/** The type that the extension or the nearest package.json declares. */
export function declaredType(file: string): unknown {
  if (/\.m[jt]s$/.test(file)) return 'module';
  if (/\.c[jt]s$/.test(file)) return 'commonjs';
  const manifest = module.findPackageJSON(pathToFileURL(file));
  if (manifest === undefined || !manifest.endsWith('package.json')) return undefined;
  return JSON.parse(readFileSync(manifest, 'utf8').replace(/^\ufeff/, '')).type;
}

/** The place of the first match in the loaded files, as `file:line`. */
export function findInSources(pattern: RegExp): string | undefined {
  for (const file of stamps.keys()) {
    const text = /\.[cm]?[jt]sx?$/.test(file) && existsSync(file) ? readFileSync(file, 'utf8') : '';
    const at = text.search(pattern);
    if (at >= 0) return `${relative('.', file)}:${text.slice(0, at).split('\n').length}`;
  }
  return undefined;
}

/**
 * Whether a file has been edited since it was loaded. A shared worker outlives the projects that it
 * has simulated, so it ignores the files of a removed directory.
 */
export const sourcesChanged = (isShared = false): boolean =>
  [...stamps].some(
    ([file, stamp]) => stampOf(file) !== stamp && (!isShared || existsSync(dirname(file))),
  );
