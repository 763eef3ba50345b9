/**
 * The package as a user gets it: packed by npm or named by a git URL, and installed in an empty
 * folder.
 */

import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { mustRun } from '#checkers/porcupine-ts/test/support/installed';

const root = process.cwd();

/** Creates a repository whose only commit is the working tree, including uncommitted files. */
export function cloneSources(folder: string): string {
  const clone = join(folder, 'repository');
  const list = mustRun(root, 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  for (const file of list.split('\0')) {
    if (file === '' || !existsSync(join(root, file))) continue;
    mkdirSync(dirname(join(clone, file)), { recursive: true });
    cpSync(join(root, file), join(clone, file));
  }
  mustRun(clone, 'git', 'init', '--quiet');
  mustRun(clone, 'git', 'config', 'core.compression', '0');
  mustRun(clone, 'git', 'config', 'pack.window', '0');
  mustRun(clone, 'git', 'add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  mustRun(clone, 'git', ...author, 'commit', '--quiet', '--message', 'as it is');
  return clone;
}

/**
 * Links this checkout's dependencies into the clone. Workspace packages resolve to the clone's
 * copies.
 */
function linkDependencies(clone: string): void {
  const modules = join(clone, 'node_modules');
  mkdirSync(modules);
  for (const name of readdirSync(join(root, 'node_modules'))) {
    const real = realpathSync(join(root, 'node_modules', name));
    const isOwn = !real.startsWith(join(realpathSync(root), 'node_modules'));
    symlinkSync(isOwn ? real.replace(realpathSync(root), clone) : real, join(modules, name));
  }
}

/** Packs the clone with a dry run of the release script, and returns the tarball's path. */
export function pack(clone: string): string {
  linkDependencies(clone);
  const out = join(clone, '..', 'packed');
  mkdirSync(out);
  mustRun(clone, 'npm', 'run', 'release', '--', '--dry-run', '--out', out);
  const [tarball = ''] = globSync('dissent-*.tgz', { cwd: out });
  return join(out, tarball);
}

export const gitUrl = (clone: string): string => `git+${pathToFileURL(clone).href}`;

/** Installs `what` in a new, empty project at `app`, and returns that path. */
export function install(app: string, what: string, ...flags: string[]): string {
  mkdirSync(app);
  writeFileSync(join(app, 'package.json'), '{"name": "app", "private": true, "type": "module"}\n');
  mustRun(app, 'npm', 'install', what, '--prefer-offline', ...flags, '--no-audit', '--no-fund');
  return app;
}
