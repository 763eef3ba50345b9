/**
 * The entry points and report viewers of a build. The package, the archives and the test suites'
 * bundle have the same ones.
 */

import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { BuildOptions, Plugin } from 'esbuild';
import { bundleViewer, type ViewerName, viewers } from '../reports/viewers.ts';

export const root = fileURLToPath(new URL('..', import.meta.url));

export interface Manifest {
  readonly version: string;
  readonly files: readonly string[];
  readonly exports: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

export const manifestIn = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));

/** The sources behind the exports, relative to the repository. */
export const exported = ({ exports }: Manifest): readonly string[] =>
  Object.values(exports)
    .filter((source) => source.endsWith('.ts'))
    .map((source) => posix.normalize(source));

/**
 * Modules that are resolved by name, mostly to start a thread or process. Jest requires each to
 * exist.
 */
const started = /\b(?:import\.meta\.resolve|mainFile)\(\s*'#([^']+)',?\s*\)/g;

const startedByName = (): readonly string[] =>
  globSync('{src,packages,reports,study}/**/*.ts', { cwd: root }).flatMap((file) =>
    [...readFileSync(join(root, file), 'utf8').matchAll(started)].map(([, name]) => `${name}.ts`),
  );

/** Source files, relative to the repository. */
export const entryPoints = (): readonly string[] => [
  ...new Set([...exported(manifestIn('.')), 'src/cli/main.ts', ...startedByName()]),
];

/** Each of these has about a hundred files. */
const inlined = ['execa', 'yaml', 'zod'];

/** An ES module has no `require`, with which an inlined CommonJS package loads built-in modules. */
const requiredBuiltins: Plugin = {
  name: 'required-builtins',
  setup(bundler) {
    bundler.onResolve({ filter: /^[a-z_]+$/ }, ({ kind, path }) =>
      kind === 'require-call' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}');`,
    }));
  },
};

/** For a bundle that starts quickly, because it includes the dependencies with the most files. */
export function inliningOptions(
  entries: readonly string[],
  outdir: string,
  plugins: readonly Plugin[] = [],
): BuildOptions {
  const { dependencies, peerDependencies } = manifestIn('.');
  const packages = Object.keys({ ...dependencies, ...peerDependencies });
  return {
    absWorkingDir: root,
    entryPoints: [...entries],
    outdir,
    outbase: root,
    chunkNames: 'shared/[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    external: packages.filter((name) => !inlined.includes(name)),
    plugins: [requiredBuiltins, ...plugins],
  };
}

export function write(file: string, content: string | Uint8Array): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

/** Writes them where `reports/viewers.ts` looks for them in a build. */
export function writeViewers(build: string, edit = (script: string): string => script): void {
  for (const name of Object.keys(viewers) as ViewerName[]) {
    const { script, style } = bundleViewer(name);
    write(join(build, 'reports', 'viewer', `${name}.js.gz`), gzipSync(edit(script)));
    write(join(build, 'reports', 'viewer', `${name}.css.gz`), gzipSync(style));
  }
}
