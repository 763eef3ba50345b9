/**
 * Switches package.json between the sources and the build. Node refuses to strip types below
 * `node_modules`, so a package holds `dist/**.js` and `dist/**.d.ts`, while the repository imports
 * its sources directly and needs no build. npm reads package.json after `prepack`, which therefore
 * rewrites it. In the folder of the package:
 *
 *     node tools/manifest.ts publish      points package.json at dist/, which `tsc -p tsconfig.build.json` has made
 *     node tools/manifest.ts restore      puts back package.json and removes dist/
 *
 * npm runs no `postpack` when it is interrupted. So `publish` leaves a process behind that restores
 * when npm has ended. It assumes that its parent is npm, which is why the scripts use `exec`.
 */

import { spawn } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

type Json = Readonly<Record<string, unknown>>;

const manifestFile = 'package.json';
const backupFile = 'package.source.json';

const devOnlyFields = ['scripts', 'devDependencies', 'workspaces', 'allowScripts'];

/** Only tests import through these. */
const devOnlyImports = ['#test/*', '#study/*'];

const isSource = (file: unknown): file is string =>
  typeof file === 'string' && file.endsWith('.ts');

const built = (file: string, extension: string): string =>
  file.replace('./', './dist/').replace(/\.ts$/, extension);

/** Types come first: conditions are tried in their order. */
const exported = (target: unknown): unknown =>
  isSource(target) ? { types: built(target, '.d.ts'), default: built(target, '.js') } : target;

/**
 * No `types` condition: TypeScript finds these declarations without one, and older versions cannot
 * combine conditions with patterns.
 */
const compiled = (target: unknown): unknown => (isSource(target) ? built(target, '.js') : target);

const mapped = (
  entries: unknown,
  map: (target: unknown) => unknown,
): Record<string, unknown> | undefined =>
  entries === undefined
    ? undefined
    : Object.fromEntries(
        Object.entries(entries as Json)
          .filter(([name]) => !devOnlyImports.includes(name))
          .map(([name, target]) => [name, map(target)]),
      );

/** npm provenance requires the manifest to name the repository. Omitted outside GitHub Actions. */
function repositoryOf({ GITHUB_SERVER_URL, GITHUB_REPOSITORY }: NodeJS.ProcessEnv) {
  if (GITHUB_REPOSITORY === undefined) return undefined;
  return { type: 'git', url: `git+${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}.git` };
}

/** The published manifest, with source paths replaced by build paths. */
export function published(manifest: Json): Json {
  // A checkout installs its own Node, so only the package requires one.
  const { engines = { node: '>=26' }, exports, imports, sideEffects } = manifest;
  const rest = Object.entries(manifest).filter(([name]) => !devOnlyFields.includes(name));
  const changed = {
    engines,
    exports: mapped(exports, exported),
    imports: mapped(imports, compiled),
    sideEffects: Array.isArray(sideEffects) ? sideEffects.map(compiled) : sideEffects,
  };
  const repository = repositoryOf(process.env);
  const present = Object.entries({ ...changed, repository }).filter(
    ([, value]) => value !== undefined,
  );
  return { ...Object.fromEntries(rest), ...Object.fromEntries(present) };
}

/**
 * `main` and `typesVersions` are for TypeScript's resolution of CommonJS, which ignores `exports`.
 */
function commonEntries(exports: Json): Json {
  const root = exports['.'];
  if (!isSource(root) || !existsSync(built(root, '.cjs'))) return {};
  const withRequire = (target: unknown): unknown =>
    isSource(target)
      ? {
          require: { types: built(target, '.d.cts'), default: built(target, '.cjs') },
          ...Object(exported(target)),
        }
      : target;
  const subpaths = Object.entries(exports).flatMap(([name, target]) =>
    name !== '.' && isSource(target) ? [[name.slice(2), [built(target, '.d.ts')]]] : [],
  );
  return {
    exports: mapped(exports, withRequire),
    main: built(root, '.cjs'),
    types: built(root, '.d.ts'),
    typesVersions: { '*': Object.fromEntries(subpaths) },
  };
}

function publish(): void {
  if (!existsSync('dist')) throw new Error('dist is missing; run `npm pack`, which builds it');
  // A backup left by an interrupted pack is the original, so do not overwrite it.
  if (!existsSync(backupFile)) copyFileSync(manifestFile, backupFile);
  // For a git URL, npm packs the clone after `npm run` has exited, so restoring then would be too
  // early.
  if (!process.env['npm_command']?.startsWith('run')) watch(process.ppid);
  const manifest: Json = JSON.parse(readFileSync(backupFile, 'utf8'));
  const packed = { ...published(manifest), ...commonEntries(Object(manifest['exports'])) };
  writeFileSync(manifestFile, `${JSON.stringify(packed, null, 2)}\n`);
}

function restore(): void {
  rmSync('dist', { recursive: true, force: true });
  // Last, because the backup marks the restore as unfinished.
  if (existsSync(backupFile)) renameSync(backupFile, manifestFile);
}

/** In a session of its own, which Ctrl-C does not reach. */
function watch(npm: number): void {
  const args = [import.meta.filename, 'restore-after', `${npm}`];
  spawn(process.execPath, args, { detached: true, stdio: 'ignore' }).unref();
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function restoreAfter(npm: number): Promise<void> {
  while (existsSync(backupFile) && isRunning(npm)) await setTimeout(20);
  if (existsSync(backupFile)) restore();
}

if (import.meta.main) {
  const [act, npm] = process.argv.slice(2);
  if (act === 'publish') publish();
  else if (act === 'restore') restore();
  else if (act === 'restore-after') await restoreAfter(Number(npm));
  else throw new Error(`${act ?? 'nothing'} to do: allowed: publish, restore`);
}
