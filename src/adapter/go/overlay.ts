/**
 * The overlay of one build for the simulator: the standard library's, and the shims of
 * dependencies.
 */

import fs, { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { shims } from '../../sim/runtime/go/overlay/shims.ts';
import type { GoPackage } from './packages.ts';
import {
  cachedFile,
  cachedLink,
  type GoEnvironment,
  go,
  type Invocation,
  isDownloaded,
} from './toolchain.ts';

/** Contents by path. */
export type Files = ReadonlyMap<string, string>;

/** By import path and file name, as `net/extra.go`. */
export function userShims(directory: string | undefined): Files {
  if (directory === undefined) return new Map();
  const paths = fs.globSync('*/**/*.go', { cwd: directory }).sort();
  if (paths.length > 0) {
    return new Map(paths.map((path) => [path, readFileSync(join(directory, path), 'utf8')]));
  }
  throw new BadInput(
    `there are no shims in ${directory}.\nnext: put each in ${join(directory, 'IMPORT/PATH/NAME.go')}`,
  );
}

/** By file name. A user's shims for a package replace the built-in one. */
function shimsOf({ ImportPath, Dir = '', GoFiles = [] }: GoPackage, own: Files): Files {
  const given = [...own].filter(([path]) => dirname(path) === ImportPath);
  if (given.length > 0) {
    return new Map(given.map(([path, text]) => [relative(ImportPath, path), text]));
  }
  const needed = (shims[ImportPath] ?? []).filter(
    ({ unless }) => !GoFiles.some((file) => unless.test(readFileSync(join(Dir, file), 'utf8'))),
  );
  return new Map(needed.map(({ source }, i) => [`dissent${i || ''}_wasip1.go`, source]));
}

/** The file whose `replace` directives take precedence, and the `go` command that edits it. */
const rootManifest = ({ GOMOD, GOWORK }: GoEnvironment) =>
  ['', 'off'].includes(GOWORK)
    ? { file: GOMOD, command: 'mod' }
    : { file: GOWORK, command: 'work' };

/**
 * By absolute path. A downloaded module with shims is replaced by a link to it, in an overlay of
 * `go.mod` or `go.work`.
 */
export async function shimFiles(
  packages: readonly GoPackage[],
  own: Files,
  environment: GoEnvironment,
  invocation: Invocation,
): Promise<Files> {
  const files = new Map<string, string>();
  const replacements = new Set<string>();
  const root = rootManifest(environment);
  for (const one of packages) {
    const added = shimsOf(one, own);
    const { Module: module } = one;
    let directory = one.Dir;
    if (added.size === 0 || directory === undefined) continue;
    if (module?.Dir !== undefined && isDownloaded(directory, environment)) {
      const name = relative(environment.GOMODCACHE, module.Dir);
      // `go work edit` takes an @ in a path for the start of a version.
      const link = cachedLink(module.Dir, root.command === 'work' ? name.replace('@', '_') : name);
      directory = join(link, relative(module.Dir, directory));
      const manifest = join(link, 'go.mod');
      if (!existsSync(manifest)) files.set(manifest, `module ${module.Path}\n`);
      // The path ends up in the program, which should not depend on where the cache is.
      const path = relative(dirname(root.file), link).replace(/^(?!\.\.\/)/, './');
      replacements.add(`-replace=${module.Path}@${module.Version}=${path}`);
    }
    for (const [name, text] of added) files.set(join(directory, name), text);
  }
  if (replacements.size > 0) {
    const edited = await go([root.command, 'edit', '-print', ...replacements], invocation);
    files.set(root.file, `${edited}\n`);
  }
  return files;
}

/** The argument of `go build` that applies these files. */
export function overlayFlag(files: Files): string {
  const Replace = Object.fromEntries([...files].map(([path, text]) => [path, cachedFile(text)]));
  return `-overlay=${cachedFile(JSON.stringify({ Replace }))}`;
}
