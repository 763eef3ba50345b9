/** Finds what a program imports by reading its sources. Nothing is executed. */

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import module from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { projectOf } from '../../adapter/stepped/module-loader.ts';
import { ownFile } from '../../sim/runtime/loader/resolve.ts';
import type { TsxProject } from '../../sim/runtime/loader/tsconfig.ts';

export interface Imports {
  /** The given files and the project's files that they import, directly or indirectly. */
  readonly files: ReadonlySet<string>;
  /** The folders of the npm packages that those files import, except Dissent's. */
  readonly packages: ReadonlySet<string>;
}

const imported = /\b(?:from|import|require)\s*\(?\s*(['"])([^'"\n]+)\1/g;

const importedInPython = /^\s*(?:from|import)\s+\.?([\w.]+)/gm;

export const isScript = (path: string): boolean => /\.[cm]?[jt]sx?$/.test(path);

const pythonImportsOf = (path: string): string[] =>
  [...readFileSync(path, 'utf8').matchAll(importedInPython)]
    .map(([, name = '']) => join(dirname(path), name.replaceAll('.', '/')))
    .flatMap((stem) => [`${stem}.py`, `${stem}/__init__.py`]);

const specifiersIn = (path: string): string[] =>
  [...readFileSync(path, 'utf8').matchAll(imported)]
    .map(([, , specifier = '']) => specifier)
    .filter((specifier) => !module.isBuiltin(specifier) && !/^dissent(?:\/|$)/.test(specifier));

/** The pattern also matches in comments and strings, so a specifier may name nothing. */
function resolved(specifier: string, parent: string, project: TsxProject) {
  try {
    const file = specifier.startsWith('#')
      ? module.createRequire(parent).resolve(specifier)
      : ownFile(specifier, parent, project);
    if (file !== undefined || /^[./]/.test(specifier)) return { file };
    const manifest = module.findPackageJSON(specifier, pathToFileURL(parent));
    return { folder: manifest && realpathSync(dirname(manifest)) };
  } catch {
    return {};
  }
}

/** The paths must be absolute. Those that are not files are omitted. */
export function withImports(paths: readonly string[]): Imports {
  const [files, packages] = [new Set<string>(), new Set<string>()];
  const visit = (path: string, known?: TsxProject): void => {
    if (files.has(path) || !existsSync(path) || !statSync(path).isFile()) return;
    files.add(path);
    if (path.endsWith('.py')) for (const one of pythonImportsOf(path)) visit(one);
    if (!isScript(path)) return;
    const project = known ?? projectOf(path);
    for (const specifier of specifiersIn(path)) {
      const { file, folder } = resolved(specifier, path, project);
      if (file !== undefined) visit(file, project);
      if (folder !== undefined) packages.add(folder);
    }
  };
  for (const path of paths) visit(path);
  return { files, packages };
}
