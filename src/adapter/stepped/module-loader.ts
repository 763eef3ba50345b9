/**
 * Loads a stepped module in an ordinary process as tsx would, and as the simulated runtime does.
 * Node alone rejects enums, parameter properties and imports without an extension.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { readFileSync } from 'node:fs';
import Module, { createRequire, type ImportAttributes, isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { TransformOptions } from 'esbuild';
import { BadInput } from '#packages/core/errors';
import { ownFile } from '../../sim/runtime/loader/resolve.ts';
import { declaredType, readText } from '../../sim/runtime/loader/sources.ts';
import { transformCached } from '../../sim/runtime/loader/transform-cache.ts';
import { type TsxProject, tsxProject } from '../../sim/runtime/loader/tsconfig.ts';

/** Returns the TypeScript settings of the module's project, or defaults if they cannot be read. */
export function projectOf(module: string): TsxProject {
  // The glue always comes from the running Dissent, whether or not the project has installed a
  // copy.
  const provided = new Map(
    ['dissent/node', 'dissent/async-node'].map((name) => [name, pathOf(import.meta.resolve(name))]),
  );
  try {
    const project = tsxProject('tsx', resolve(module, '..'), undefined);
    return { ...project, key: `stepped ${project.key}`, isLenient: true, provided };
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    // Most modules need no settings, so a base tsconfig that is not installed must not stop them.
    return { key: 'stepped', compilerOptions: {}, isLenient: true, provided };
  }
}

interface Compiled {
  readonly format: 'module' | 'commonjs';
  readonly source: string;
}

/**
 * Runs the compiler outside any node's async context. A running node may load a module, and its
 * glue would refuse the compiler's thread and cache files.
 */
const transformOutsideNodes = AsyncLocalStorage.bind(transformCached);

function compile(file: string, { compilerOptions }: TsxProject): Compiled {
  const transform = (options: TransformOptions): string =>
    transformOutsideNodes(file, readFileSync(file, 'utf8'), {
      loader: file.endsWith('x') ? 'tsx' : 'ts',
      platform: 'node',
      target: `node${process.versions.node}`,
      sourcefile: file,
      sourcemap: 'inline',
      sourcesContent: false,
      tsconfigRaw: JSON.stringify({ compilerOptions }),
      ...options,
    }).code;
  const type = declaredType(file);
  const meta = { url: pathToFileURL(file).href, filename: file, dirname: dirname(file) };
  const define = { 'import.meta': JSON.stringify(meta) };
  try {
    if (type !== 'module')
      return { format: 'commonjs', source: transform({ format: 'cjs', define }) };
  } catch (error) {
    // A file of no declared type may have a top-level `await`, so it is retried as an ES module.
    if (type === 'commonjs') throw error;
  }
  return { format: 'module', source: transform({ format: 'esm' }) };
}

const isTypeScript = (file: string): boolean => /\.(?:[cm]?ts|[jt]sx)$/.test(file);

/** An exported name, or a JavaScript module all of whose names are re-exported. */
type Export = string | { readonly from: string };

/**
 * Returns a file's exports, from the annotation in esbuild's output. Node.js cannot do this itself,
 * because it would follow an `export *` into the uncompiled file.
 */
function exportsOf(file: string, project: TsxProject, seen = new Set<string>()): Export[] {
  if (seen.has(file)) return [];
  if (!isTypeScript(file)) return [{ from: isBuiltin(file) ? file : pathToFileURL(file).href }];
  seen.add(file);
  const [, list = ''] =
    /^0 && \(module\.exports = \{([^}]*)/m.exec(compile(file, project).source) ?? [];
  const fileOf = (from: string): string =>
    ownFile(from, file, project) ?? createRequire(file).resolve(from);
  return [...list.matchAll(/^ *(?:\.\.\.require\("(.*)"\)|([\w$]+))/gm)].flatMap(
    ([, from = '', name]) => name ?? exportsOf(fileOf(from), project, seen),
  );
}

const facadeSuffix = '?exports';

/**
 * Returns the source of an ES module that re-exports the contents of a JSON file, or of a
 * TypeScript file that is compiled to CommonJS.
 */
const facadeOf = (file: string, exports: readonly Export[]): string =>
  [
    "import { createRequire } from 'node:module';",
    `const all = createRequire(${JSON.stringify(file)})(${JSON.stringify(file)});`,
    `export default all${isTypeScript(file) ? '.default' : ''};`,
    ...[...new Set(exports)].map((one, i) =>
      typeof one === 'string'
        ? `const _${i} = all.${one}; export { _${i} as ${one} };`
        : `export * from ${JSON.stringify(one.from)};`,
    ),
  ].join('\n');

const fieldsOf = (json: string): string[] =>
  Object.keys(Object(JSON.parse(readText(json)))).filter((name) =>
    /^(?!default$)[A-Za-z_$][\w$]*$/.test(name),
  );

/**
 * Returns whether an import needs `facadeOf`. Node.js requires an attribute on an import of JSON,
 * and finds no named exports in TypeScript that is compiled to CommonJS.
 */
const needsFacade = (file: string, project: TsxProject, attributes?: ImportAttributes): boolean =>
  file.endsWith('.json')
    ? attributes?.type === undefined
    : isTypeScript(file) &&
      declaredType(file) !== 'module' &&
      compile(file, project).source.includes('__toCommonJS(');

const pathOf = (url = ''): string => (url.startsWith('file:') ? fileURLToPath(url) : '');

let areHooksOff = false;

/**
 * Loads code of the harness into a module's process with the hooks disabled, because the project's
 * settings must not apply to it.
 */
export function withoutHooks<T>(load: () => Promise<T>): Promise<T> {
  areHooksOff = true;
  return load().finally(() => (areHooksOff = false));
}

type Rewrite = (code: string, file: string, format: string | null | undefined) => string;

function rewriteSources(rewrite: Rewrite): void {
  Module.registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      const { source, format } = loaded;
      if (!/\.[cm]?[jt]s$/.test(url) || !source) return loaded;
      const code = typeof source === 'string' ? source : new TextDecoder().decode(source);
      return { ...loaded, source: rewrite(code, pathOf(url), format) };
    },
  });
}

/**
 * Imports a user's module through hooks that resolve and compile its TypeScript. `rewrite` gets the
 * JavaScript of each file. The hooks stay for the life of the process.
 */
export function importModule(module: string, rewrite?: Rewrite): Promise<unknown> {
  const project = projectOf(module);
  process.setSourceMapsEnabled(true);
  Module.registerHooks({
    resolve(specifier, context, next) {
      if (areHooksOff) return next(specifier, context);
      const own = ownFile(specifier, pathOf(context.parentURL), project);
      const found = own ? { url: pathToFileURL(own).href } : next(specifier, context);
      const hasFacade =
        [...context.conditions].includes('import') &&
        needsFacade(pathOf(found.url), project, context.importAttributes);
      return { ...found, url: found.url + (hasFacade ? facadeSuffix : ''), shortCircuit: true };
    },
    load(url, context, next) {
      const file = pathOf(url);
      if (url.endsWith(facadeSuffix)) {
        const exports = isTypeScript(file) ? exportsOf(file, project) : fieldsOf(file);
        return { format: 'module', source: facadeOf(file, exports), shortCircuit: true };
      }
      if (areHooksOff || !isTypeScript(file)) return next(url, context);
      return { ...compile(file, project), shortCircuit: true };
    },
  });
  if (rewrite) rewriteSources(rewrite);
  return import(pathToFileURL(module).href);
}
