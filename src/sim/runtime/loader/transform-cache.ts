/**
 * Keeps compiled files on disk. Every repeat of a run starts a fresh worker, which would
 * start esbuild and send each file through it again.
 */

import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
// An older Node lacks the named export, and would fail before the check of its version.
import nodeModule, { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Message, TransformFailure, TransformOptions } from 'esbuild';

const load = createRequire(import.meta.resolve('esbuild'));

interface Transformed {
  readonly code: string;
  readonly map: string;
}

/** Cached too, because every module with top-level `await` is rejected at the first attempt. */
interface Rejected {
  readonly message: string;
  readonly errors: readonly Message[];
}

/** `key` is the hash of the compiler's version, its options and the source. */
type Entry = { readonly key: string } & (Transformed | Rejected);

function read(entry: string, key: string): Entry | undefined {
  try {
    const stored: Entry = JSON.parse(readFileSync(entry, 'utf8'));
    return stored.key === key ? stored : undefined;
  } catch {
    return undefined;
  }
}

function write(entry: string, result: Entry): void {
  try {
    mkdirSync(dirname(entry), { recursive: true });
    // Workers share the cache, so an entry appears whole or not at all.
    const partial = `${entry}.${process.pid}`;
    writeFileSync(partial, JSON.stringify(result));
    renameSync(partial, entry);
  } catch {
    // The installation may be read-only.
  }
}

/** The program's own files change with every edit, so only their latest version is kept. */
function entryOf(file: string, options: object, key: string): string | undefined {
  const [modules] = /^.*?\/node_modules\//.exec(file) ?? [];
  if (modules !== undefined) return join(modules, '.cache', 'dissent', key);
  const folder = nodeModule.getCompileCacheDir();
  return folder && join(folder, 'simulated', hash('sha256', JSON.stringify([file, options])));
}

function transform(source: string, options: TransformOptions): Transformed | Rejected {
  const { transformSync } = load('esbuild') as typeof import('esbuild');
  try {
    const { code, map } = transformSync(source, options);
    return { code, map };
  } catch (error) {
    const { message, errors } = error as TransformFailure;
    // Other failures may be transient, such as the end of esbuild's process.
    if (!message.includes('Top-level await')) throw error;
    return { message, errors };
  }
}

/** Call it outside a simulated process, because esbuild starts a thread on first use. */
export function transformCached(
  file: string,
  source: string,
  options: TransformOptions,
): Transformed {
  const { version } = load('esbuild/package.json');
  return cachedOutput({ file, source, version, options }, () => transform(source, options));
}

/** Everything that a compiler's output depends on. */
interface Input {
  readonly file: string;
  readonly source: string;
  readonly version: string;
  readonly options: object;
}

export function cachedOutput(
  { file, source, version, options }: Input,
  compile: () => Transformed | Rejected,
): Transformed {
  const key = hash('sha256', JSON.stringify([version, options, source]));
  const entry = entryOf(file, options, key);
  // A rejection has its own file, because the second attempt has the same options.
  const known =
    entry === undefined ? undefined : (read(entry, key) ?? read(`${entry}.rejected`, key));
  const result = known ?? { key, ...compile() };
  if (entry !== undefined && known === undefined)
    write('errors' in result ? `${entry}.rejected` : entry, result);
  if ('errors' in result) throw Object.assign(new Error(result.message), { errors: result.errors });
  return result;
}
