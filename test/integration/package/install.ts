/**
 * The package as a user gets it: packed by npm or named by a git URL, and installed in an empty
 * folder.
 */

import assert from 'node:assert/strict';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { mustRun, run } from '#packages/porcupine-ts/test/support/installed';
import { oncePerSuite } from '#test/support/once-per-suite';

const root = process.cwd();

/** For a git URL, npm installs all development dependencies. These are large, and build nothing. */
function dropUnusedTools(clone: string): void {
  const manifest = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8'));
  for (const name of [
    '@biomejs/biome',
    'oxlint',
    'oxlint-tsgolint',
    'playwright-core',
    'express',
    'mocha',
  ])
    delete manifest.devDependencies[name];
  writeFileSync(join(clone, 'package.json'), JSON.stringify(manifest));
  // Its Node is larger than all the rest, and the same one is on the PATH already.
  writeFileSync(
    join(clone, 'tools/runtime/package.json'),
    '{"name": "dissent-runtime", "version": "0.0.0"}',
  );
}

/** Creates a repository whose only commit is the working tree, including uncommitted files. */
export function cloneSources(folder: string, edit?: (clone: string) => void): string {
  const clone = join(folder, 'repository');
  const list = mustRun(root, 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  for (const file of list.split('\0')) {
    if (file === '' || !existsSync(join(root, file))) continue;
    mkdirSync(dirname(join(clone, file)), { recursive: true });
    cpSync(join(root, file), join(clone, file));
  }
  edit?.(clone);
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

const gitUrl = (clone: string): string => `git+${pathToFileURL(clone).href}`;

/** Installs `what` in a new, empty project at `app`, and returns that path. */
export function install(app: string, what: string, ...flags: string[]): string {
  mkdirSync(app);
  writeFileSync(join(app, 'package.json'), '{"name": "app", "private": true, "type": "module"}\n');
  mustRun(app, 'npm', 'install', what, '--prefer-offline', ...flags, '--no-audit', '--no-fund');
  return app;
}

function installBoth(folder: string): void {
  const clone = cloneSources(folder, dropUnusedTools);
  const appFromGit = install(join(folder, 'from-git'), gitUrl(clone));
  // Installing from git has built these sources, so packing them only copies that build.
  const dist = JSON.stringify(join(appFromGit, 'node_modules/dissent/dist'));
  writeFileSync(
    join(clone, 'tools/build.ts'),
    `import { cpSync } from 'node:fs';\ncpSync(${dist}, 'dist', { recursive: true });\n`,
  );
  install(join(folder, 'from-tarball'), pack(clone), '--ignore-scripts');
}

/** Two projects. `app` has the package from a tarball, without install scripts. */
export async function installations(): Promise<{ app: string; appFromGit: string }> {
  const folder = await oncePerSuite('package', installBoth);
  return { app: join(folder, 'from-tarball'), appFromGit: join(folder, 'from-git') };
}

/** Runs the command that is installed in `app`, and returns its output. */
export function runInstalled(app: string, expected: number, words: string, cwd = app): string {
  const { status, stdout, stderr } = run(
    cwd,
    join(app, 'node_modules/.bin/dissent'),
    ...words.split(' '),
  );
  assert.equal(status, expected, `${words}: ${stdout}${stderr}`);
  return stdout;
}

/** The first TypeScript example on a page of the manual. */
export const example = (page: string): string =>
  /```ts\n([\s\S]*?)```/.exec(readFileSync(`docs/${page}.md`, 'utf8'))?.[1] ?? '';
