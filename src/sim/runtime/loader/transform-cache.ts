/**
 * Keeps compiled files on disk. Every repeat of a run starts a fresh worker, which would
 * start esbuild and send each file through it again.
 */

import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire, getCompileCacheDir } from 'node:module';
import { dirname, join } from 'node:path';
import type { TransformOptions } from 'esbuild';

const load = createRequire(import.meta.resolve('esbuild'));

interface Transformed {
  /** The hash of the compiler's version, its options and the source. */
  readonly key: string;
  readonly code: string;
  readonly map: string;
}

function read(entry: string): Transformed | undefined {
  try {
    return JSON.parse(readFileSync(entry, 'utf8'));
  } catch {
    return undefined;
  }
}

function write(entry: string, transformed: Transformed): void {
  try {
    mkdirSync(dirname(entry), { recursive: true });
    // Workers share the cache, so an entry appears whole or not at all.
    const partial = `${entry}.${process.pid}`;
    writeFileSync(partial, JSON.stringify(transformed));
    renameSync(partial, entry);
  } catch {
    // The installation may be read-only.
  }
}

/** The program's own files change with every edit, so only their latest version is kept. */
function entryOf(file: string, options: TransformOptions, key: string): string | undefined {
  const [modules] = /^.*?\/node_modules\//.exec(file) ?? [];
  if (modules !== undefined) return join(modules, '.cache', 'dissent', key);
  const folder = getCompileCacheDir();
  return folder && join(folder, 'simulated', hash('sha256', JSON.stringify([file, options])));
}

/** Call it outside a simulated process, because esbuild starts a thread on first use. */
export function transformCached(
  file: string,
  source: string,
  options: TransformOptions,
): Transformed {
  const { version } = load('esbuild/package.json');
  const key = hash('sha256', JSON.stringify([version, options, source]));
  const entry = entryOf(file, options, key);
  const known = entry === undefined ? undefined : read(entry);
  if (known?.key === key) return known;
  const { code, map } = (load('esbuild') as typeof import('esbuild')).transformSync(
    source,
    options,
  );
  if (entry !== undefined) write(entry, { key, code, map });
  return { key, code, map };
}
