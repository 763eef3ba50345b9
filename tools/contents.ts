/** The entry points and report viewers of a build. The package and the test suites' bundle have the same ones. */

import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { bundleViewer, type ViewerName, viewers } from '../reports/viewers.ts';

export const root = fileURLToPath(new URL('..', import.meta.url));

export interface Manifest {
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

/** Modules that are started by name: worker threads, and local or remote subprocesses. */
const started = /\b(?:import\.meta\.resolve|mainFile)\(\s*'#([^']+)',?\s*\)/g;

const startedByName = (): readonly string[] =>
  globSync('{src,packages}/**/*.ts', { cwd: root }).flatMap((file) =>
    [...readFileSync(join(root, file), 'utf8').matchAll(started)].map(([, name]) => `${name}.ts`),
  );

/** Source files, relative to the repository. */
export const entryPoints = (): readonly string[] => [
  ...new Set([...exported(manifestIn('.')), 'src/cli/main.ts', ...startedByName()]),
];

export function write(file: string, content: string | Uint8Array): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

/** Writes them where `reports/viewers.ts` looks for them in a build. */
export function writeViewers(build: string): void {
  for (const name of Object.keys(viewers) as ViewerName[]) {
    const { script, style } = bundleViewer(name);
    write(join(build, 'reports', 'viewer', `${name}.js.gz`), gzipSync(script));
    write(join(build, 'reports', 'viewer', `${name}.css.gz`), gzipSync(style));
  }
}
