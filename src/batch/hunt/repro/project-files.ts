/**
 * Finds the user's files that a repro names. A test stores their paths relative to the hunt's
 * working directory, but a committed repro must test the clone that contains it.
 */

import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { upFrom, upToShared } from '#packages/core/ancestors';
import { isCommandFault } from '../../../run/spec/command-fault.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { campaignFile } from '../../file-names.ts';

/** Maps a file's path in the test to its path from the root of its repository. */
export type ProjectPaths = Readonly<Record<string, string>>;

/** Returns the root of the nearest Git, Mercurial or Jujutsu repository that contains the path. */
export const repositoryOf = (path: string): string | undefined =>
  upFrom(resolve(path)).find((folder) =>
    ['.git', '.hg', '.jj'].some((marker) => existsSync(join(folder, marker))),
  );

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** Returns the test with `map` applied to the path of each of the user's files. */
function mapFiles(spec: TestSpec, map: (path: string) => string): TestSpec {
  const { systemFile, workloadFile, faultFiles, systemOptions } = spec;
  const { bin, args, events } = systemOptions;
  const mapIfFile = (word: unknown) =>
    typeof word === 'string' && /^[^-].*\.[a-z]+$/.test(word) ? map(word) : word;
  const program = spec.system === 'maelstrom' &&
    typeof bin === 'string' && {
      bin: map(bin),
      ...(events !== undefined && { events: mapIfFile(events) }),
      ...(Array.isArray(args) && { args: args.map(mapIfFile) }),
    };
  return {
    ...spec,
    systemOptions: { ...systemOptions, ...program },
    ...(systemFile !== undefined && { systemFile: map(systemFile) }),
    ...(workloadFile !== undefined && { workloadFile: map(workloadFile) }),
    ...(faultFiles && {
      faultFiles: faultFiles.map((one) => (isCommandFault(one) ? one : map(one))),
    }),
  };
}

function filesOf(spec: TestSpec): readonly string[] {
  const paths: string[] = [];
  mapFiles(spec, (path) => {
    paths.push(path);
    return path;
  });
  return paths.filter(isFile);
}

/**
 * Returns the paths of the test's files within their repositories, or undefined if none of them is
 * in a repository.
 */
export function projectPathsOf(spec: TestSpec): ProjectPaths | undefined {
  const paths = filesOf(spec).flatMap((path) => {
    const root = repositoryOf(path);
    return root === undefined ? [] : [[path, relative(root, path)] as const];
  });
  return paths.length === 0 ? undefined : Object.fromEntries(paths);
}

/** Whether a hunt or a campaign wrote its results to this folder. */
export const isResultsFolder = (folder: string): boolean =>
  lstatSync(join(folder, 'latest'), { throwIfNoEntry: false })?.isSymbolicLink() === true ||
  upFrom(resolve(folder)).some((one) => existsSync(join(one, campaignFile)));

/**
 * Returns the folder and its ancestors up to the repository's root. Outside a repository it stops
 * at a shared folder such as /tmp, which belongs to no project.
 */
function projectFolders(folder: string): readonly string[] {
  const [all, root] = [upFrom(folder), repositoryOf(folder)];
  return root === undefined ? upToShared(folder) : all.slice(0, all.indexOf(root) + 1);
}

/**
 * Finds the file with this path that is nearest to `folder`. It also tries the path without its
 * leading folders, which may name the clone in which the hunt ran.
 */
function nearest(folder: string, path: string): string | undefined {
  const names = path.split(sep).filter((name) => !['', '.', '..'].includes(name));
  return projectFolders(folder)
    .flatMap((base) => names.map((_, dropped) => join(base, ...names.slice(dropped))))
    .find(isFile);
}

/**
 * Returns the nearest file with the `recorded` path, else `path` within `folder` if it exists
 * there, else `path` itself.
 */
const search = (folder: string, path: string, recorded = path): string =>
  nearest(folder, recorded) ?? [join(folder, path)].find(isFile) ?? path;

/**
 * Returns `path` without the trailing names that it shares with `other`. At least one name remains.
 */
const distinctPart = (path: string, other: string): string =>
  basename(path) === basename(other) && dirname(path) !== '.'
    ? distinctPart(dirname(path), dirname(other))
    : path;

/**
 * Returns the current path of a file that a repro in `folder` names. It expects the file at
 * `recorded`, which is relative to the repository's root, and otherwise searches for it, since the
 * project may have moved.
 */
function locate(folder: string, path: string, recorded: string | undefined): string {
  const root = repositoryOf(folder);
  if (root === undefined || recorded === undefined) return search(folder, path, recorded);
  const expected = join(root, recorded);
  if (isFile(expected)) return expected;
  const found = search(folder, path, recorded);
  // The recorded file may be missing only because it is not built yet. If its project is still in
  // place, a file of the same name in another project must not replace it.
  const hasMoved = !existsSync(join(root, distinctPart(recorded, relative(root, found))));
  return hasMoved || repositoryOf(found) !== root ? found : expected;
}

/**
 * Returns the recorded files that still exist, although another of the same name is nearer to the
 * repro, as in a copy of a project. Choosing either could test the wrong code. Paths are relative
 * to `root`.
 */
export const ambiguousFiles = (
  root: string,
  folder: string,
  paths: ProjectPaths,
): { recorded: string; nearer: string }[] =>
  Object.values(paths)
    .filter((recorded) => isFile(join(root, recorded)))
    .map((recorded) => ({ recorded, nearer: relative(root, search(folder, recorded)) }))
    .filter(({ recorded, nearer }) => recorded !== nearer);

/** Returns the test with the paths of its files resolved for the current working directory. */
export function withProjectFiles(
  reproFile: string,
  spec: TestSpec,
  paths: ProjectPaths = {},
): TestSpec {
  const folder = realpathSync(dirname(reproFile));
  // The replay command that a hunt prints must test the files that the hunt tested, even those of
  // another project.
  const isInHuntResults = isResultsFolder(folder) && repositoryOf(folder) === repositoryOf('.');
  return mapFiles(spec, (path) => {
    const recorded = Object.hasOwn(paths, path) ? paths[path] : undefined;
    const found = isInHuntResults && isFile(path) ? path : locate(folder, path, recorded);
    return resolve(found) === resolve(path) ? path : relative('.', found);
  });
}
