/** Finds the source files of a project whose imports Dissent does not follow. */

import { type Dirent, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { upToShared } from '#packages/core/ancestors';
import { namesIn } from './adapter-files.ts';

const source =
  /\.(?:[cm]?[jt]sx?|py|rb|sh|go|rs|[ch](?:c|h|pp|xx)?|java|kts?|scala|clj|cs|exs?|erl|hs|ml|zig|proto|cmake)$/;

/** The files that define the module of a compiled program. */
const manifests = [
  'go.mod',
  'Cargo.toml',
  'pom.xml',
  'build.gradle',
  'build.gradle.kts',
  'CMakeLists.txt',
];

const buildFiles = new Set([...manifests, 'Cargo.lock', 'Makefile', 'package.json']);

/** Beside a build file, folders of these names hold what was built. Go has no such folder. */
const outputNames = new Set(['target', 'build', 'dist', 'out']);

/** A folder with one of these files is a build's cache or a Python environment. */
const generatedMarkers = new Set(['CACHEDIR.TAG', 'CMakeCache.txt', 'pyvenv.cfg']);

/** The folder of a stored result is named after its time, and may hold copies of sources. */
const skipped = /^\.|^(?:node_modules|CMakeFiles)$|^\d{4}-\d\d-\d\dT/;

export const isSource = (path: string): boolean =>
  source.test(path) || buildFiles.has(basename(path));

function itemsIn(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // A build cannot read this folder either.
    return [];
  }
}

/** An installed package is run as it was built, so `includesOutput` is for those. */
export function sourcesBelow(folder: string, includesOutput = false): string[] {
  const items = itemsIn(folder);
  const hasBuildFile = items.some(({ name }) => buildFiles.has(name) && name !== 'go.mod');
  if (!hasBuildFile && items.some(({ name }) => generatedMarkers.has(name))) return [];
  const skipsOutput = hasBuildFile && !includesOutput;
  return items.flatMap((item) => {
    const path = join(folder, item.name);
    if (!item.isDirectory()) return isSource(path) ? path : [];
    const isSkipped = skipped.test(item.name) || (skipsOutput && outputNames.has(item.name));
    return isSkipped ? [] : sourcesBelow(path, includesOutput);
  });
}

/** The outer folders that a file refers to, as in `cd ..` or `path = "../raft"`. */
const foldersNamedBy = (file: string): string[] =>
  namesIn(readFileSync(file, 'utf8'))
    .filter((name) => /^\.\.(?:\/|$)/.test(name))
    .map((name) => resolve(dirname(file), name))
    .filter(existsSync)
    .map((path) => (statSync(path).isDirectory() ? path : dirname(path)));

/** Neither the root of the file system nor a shared folder such as /tmp is a project. */
const isProject = (folder: string): boolean =>
  dirname(folder) !== folder && upToShared(folder).length > 0;

/**
 * The sources in the adapter's folder, in the module around it, and in the folders to which the
 * adapter or the manifests of those modules refer.
 */
export function projectSources(adapter: string): string[] {
  const folders = new Set([dirname(adapter), ...foldersNamedBy(adapter)]);
  const manifestsIn = (folder: string): string[] =>
    manifests.map((name) => join(folder, name)).filter(existsSync);
  for (const folder of folders) {
    const root = upToShared(folder).find((one) => manifestsIn(one).length > 0);
    if (root === undefined) continue;
    for (const one of [root, ...manifestsIn(root).flatMap(foldersNamedBy)]) folders.add(one);
  }
  return [...folders].filter(isProject).flatMap((folder) => sourcesBelow(folder));
}
