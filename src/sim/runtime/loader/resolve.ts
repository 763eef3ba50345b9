/**
 * Node's own module resolution and that of tsx, cached. `import.meta.resolve` takes a parent only
 * under `--experimental-import-meta-resolve`.
 */

import { existsSync, realpathSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { perCommand } from '#packages/core/command-scope';
import { outside } from '../kernel/running.ts';
import { aliasesOf, type TsxProject } from './tsconfig.ts';

export type Style = 'import' | 'require';

const cache = perCommand(() => new Map<string, string>());

function find(specifier: string, parent: string, style: Style): string {
  if (isBuiltin(specifier)) return `node:${specifier.replace(/^node:/, '')}`;
  if (style === 'require') return createRequire(parent).resolve(specifier);
  const url = import.meta.resolve(specifier, pathToFileURL(parent));
  if (url.startsWith('node:')) return url;
  const file = fileURLToPath(url);
  if (existsSync(file)) return file;
  const error = new Error(`Cannot find module '${file}' imported from ${parent}`);
  throw Object.assign(error, { code: 'ERR_MODULE_NOT_FOUND' });
}

const extensions = ['.ts', '.tsx', '.jsx', '.js', '.json'];

/**
 * tsx prefers the TypeScript source of a `.js` file, and tries extensions and index files in both
 * module systems.
 */
function tsxFile(path: string): string | undefined {
  const sources = [path.replace(/\.([cm]?)js$/, '.$1ts'), path.replace(/\.jsx?$/, '.tsx'), path];
  const implied = [path, `${path}/index`].flatMap((stem) => extensions.map((one) => stem + one));
  const found = [...sources, ...implied].find(
    (file) => existsSync(file) && statSync(file).isFile(),
  );
  return found && realpathSync(found);
}

const isPath = (specifier: string): boolean => /^(\.\.?(\/|$)|\/)/.test(specifier);

/** The file that a path or an alias names in the project's own sources, or a provided one. */
export function ownFile(specifier: string, parent: string, tsx: TsxProject): string | undefined {
  if (tsx.provided?.has(specifier)) return tsx.provided.get(specifier);
  if (parent.includes('/node_modules/') || isBuiltin(specifier)) return undefined;
  const paths = isPath(specifier)
    ? [resolve(dirname(parent), specifier)]
    : aliasesOf(tsx, specifier);
  return paths.map(tsxFile).find(Boolean);
}

function findAsTsx(specifier: string, parent: string, style: Style, tsx: TsxProject): string {
  const found = ownFile(specifier, parent, tsx);
  if (found !== undefined) return found;
  try {
    return find(specifier, parent, style);
  } catch (error) {
    // A file URL, or an entry of `imports` or `exports`, may name the compiled file too.
    const url = isPath(specifier)
      ? pathToFileURL(resolve(dirname(parent), specifier))
      : urlOf(specifier, parent);
    const source = url?.protocol === 'file:' ? tsxFile(fileURLToPath(url)) : undefined;
    if (source === undefined) throw error;
    return source;
  }
}

function urlOf(specifier: string, parent: string): URL | undefined {
  try {
    return new URL(import.meta.resolve(specifier, pathToFileURL(parent)));
  } catch {
    return undefined;
  }
}

/**
 * Returns a real path, or the name of a built-in module with the prefix `node:`. Throws as Node
 * does.
 */
export function resolveModule(
  specifier: string,
  parent: string,
  style: Style,
  tsx?: TsxProject,
): string {
  const key = `${style}\0${parent}\0${specifier}\0${tsx?.key}`;
  let found = cache().get(key);
  if (found === undefined) {
    found = outside(() =>
      tsx ? findAsTsx(specifier, parent, style, tsx) : find(specifier, parent, style),
    );
    cache().set(key, found);
  }
  return found;
}
