/** Packs the package with npm, and installs it in an empty project. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const root = path('../../../..');

/** Without the variables through which a parent npm passes down its own paths. */
const environment = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !/^(npm_|INIT_CWD|NODE_OPTIONS|NODE_PATH)/i.test(name),
  ),
);

export interface Ran {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export function run(folder: string, command: string, ...args: readonly string[]): Ran {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd: folder,
    env: environment,
    encoding: 'utf8',
  });
  if (error !== undefined) throw error;
  return { status, stdout, stderr };
}

/** Throws with the command's output if it fails. */
export function mustRun(folder: string, command: string, ...args: readonly string[]): string {
  const { status, stdout, stderr } = run(folder, command, ...args);
  if (status === 0) return stdout;
  throw new Error(`${[command, ...args].join(' ')}: exit code ${status}\n${stdout}${stderr}`);
}

/** A Node 20 to 25 on PATH, if there is one. */
export function olderNode(): string | undefined {
  return (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => folder !== '' && !folder.includes(`node_modules${sep}`))
    .map((folder) => join(folder, 'node'))
    .find((node) => {
      if (!existsSync(node)) return false;
      const major = Number(/^v(\d+)/.exec(run(root, node, '--version').stdout)?.[1]);
      return major >= 20 && major < 26;
    });
}

/** The path of one of the repository's development tools, which the installed package lacks. */
export const tool = (name: string): string => join(root, 'node_modules', '.bin', name);

/**
 * Installs into `folder/app`, and returns that path and the tarball. Packs a copy, because packing
 * temporarily rewrites package.json while other tests import the sources.
 */
export function packAndInstall(folder: string): { readonly app: string; readonly tarball: string } {
  const copy = join(folder, 'repository', 'packages', 'porcupine-ts');
  mkdirSync(copy, { recursive: true });
  const isSource = (file: string): boolean => !/[\\/](dist|node_modules|test)$/.test(file);
  cpSync(path('../..'), copy, { recursive: true, filter: isSource });
  cpSync(join(root, 'tsconfig.json'), join(folder, 'repository', 'tsconfig.json'));
  cpSync(join(root, 'tools'), join(folder, 'repository', 'tools'), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'repository', 'node_modules'));
  mustRun(copy, 'npm', 'pack', '--pack-destination', folder);
  const tarball = readdirSync(folder).find((file) => file.endsWith('.tgz'));
  if (tarball === undefined) throw new Error(`npm pack left no tarball in ${folder}`);
  const app = join(folder, 'app');
  mkdirSync(app);
  writeFileSync(join(app, 'package.json'), '{"name": "app", "private": true, "type": "module"}\n');
  mustRun(app, 'npm', 'install', join('..', tarball), '--offline', '--no-audit', '--no-fund');
  return { app, tarball: join(folder, tarball) };
}
