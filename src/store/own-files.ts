/**
 * The custom systems, workloads and faults of a test, with their relative imports and the files
 * that the adapter names.
 */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { filesNamedBy } from '../run/program-files/adapter-files.ts';
import { withImports } from '../run/program-files/imports.ts';
import { isCommandFault } from '../run/spec/command-fault.ts';
import type { TestSpec } from '../run/spec/spec.ts';

/** The folder in a packed run that has them. */
export const ownFolder = 'own';

export interface OwnFile {
  /** Absolute. */
  readonly source: string;
  /** Where it is in a packed run, below its folder. */
  readonly target: string;
}

export interface OwnFiles {
  readonly files: readonly OwnFile[];
  /** The test with the paths that its files have in a packed run. */
  readonly spec: TestSpec;
  /** Files that the test names and that are gone. */
  readonly missing: readonly string[];
  /** Files that the adapter names and that are not packed, each with the reason. */
  readonly omitted: Readonly<Record<string, string>>;
}

/** The deepest folder that has all of them. */
function commonFolder(paths: readonly string[]): string {
  let folder = dirname(paths[0] ?? '.');
  while (paths.some((path) => relative(folder, path).startsWith('..'))) folder = dirname(folder);
  return folder;
}

/** Paths in a test are relative to the working directory. */
export function ownFilesOf(spec: TestSpec): OwnFiles {
  const { systemFile, workloadFile, faultFiles = [] } = spec;
  const named = [
    systemFile,
    workloadFile,
    ...faultFiles.filter((one) => !isCommandFault(one)),
  ].filter((path) => path !== undefined);
  const missing = named.filter((path) => !existsSync(path));
  const { found: programs = [], omitted = {} } =
    systemFile !== undefined && existsSync(systemFile) ? filesNamedBy(systemFile) : {};
  const given = [...named, ...programs].map((path) => resolve(path)).filter(existsSync);
  if (given.length === 0) return { files: [], spec, missing, omitted };
  // Imports resolve to real paths, so a folder behind a symbolic link would have two names.
  const base = commonFolder(given);
  const realOf = (path: string): string => join(realpathSync(base), relative(base, path));
  const { files: found } = withImports(given.map(realOf));
  if (found.size === 0) return { files: [], spec, missing, omitted };
  const root = commonFolder([...found]);
  const targetOf = (path: string): string =>
    missing.includes(path) ? path : join(ownFolder, relative(root, realOf(resolve(path))));
  return {
    files: [...found].map((source) => ({
      source,
      target: join(ownFolder, relative(root, source)),
    })),
    spec: {
      ...spec,
      ...(systemFile === undefined ? {} : { systemFile: targetOf(systemFile) }),
      ...(workloadFile === undefined ? {} : { workloadFile: targetOf(workloadFile) }),
      ...(spec.faultFiles === undefined
        ? {}
        : { faultFiles: faultFiles.map((one) => (isCommandFault(one) ? one : targetOf(one))) }),
    },
    missing,
    omitted,
  };
}
