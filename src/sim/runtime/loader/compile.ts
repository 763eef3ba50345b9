/**
 * Compiles each source file once, to a function that every process calls for its own instance of
 * the module. ES modules and TypeScript are transformed by esbuild: a real `import()` would keep
 * every instance in memory forever.
 */

import { dirname, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import type { TransformFailure, TransformOptions } from 'esbuild';
import { refuse } from '../kernel/escapes.ts';
import { outside } from '../kernel/running.ts';
import { declaredType, readText } from './sources.ts';
import { registerFile } from './stacks.ts';
import { transformCached } from './transform-cache.ts';
import type { TsxProject } from './tsconfig.ts';
import { transpiled } from './typescript.ts';

export interface Compiled {
  readonly isModule: boolean;
  /** Has top-level `await`; see `asyncBody`. */
  readonly isAsync: boolean;
  /** The static imports of an ES module, in order. */
  readonly imports: readonly string[];
  /** Takes the values of `commonNames` or `moduleNames`. */
  readonly run: (...values: unknown[]) => void;
}

const commonNames = ['exports', 'require', 'module', '__filename', '__dirname', '__import'];
const moduleNames = ['require', 'module', '__meta', '__import', '__async'];

/**
 * What esbuild makes of `import(`. The replacement has the same length, which keeps the source map
 * valid.
 */
const loweredImport = /Promise\.resolve\(\)\.then\(\(\) => __toESM\d*\(require\(/g;
const staticImport =
  /^(?:var \S+ = (?:__toESM\d*\()?|__reExport\d*\(\S+ )?require\(("[^"\n]+")\)/gm;

const isTypeScript = (file: string): boolean => /\.([cm]?ts|tsx)$/.test(file);

function loaderOf(file: string): NonNullable<TransformOptions['loader']> {
  if (file.endsWith('sx')) return isTypeScript(file) ? 'tsx' : 'jsx';
  return isTypeScript(file) ? 'ts' : 'js';
}

function transform(file: string, source: string, options: TransformOptions) {
  return transformCached(file, source, {
    // Without an extension, or esbuild would treat every imported file as CommonJS.
    sourcefile: 'source',
    loader: loaderOf(file),
    target: 'node26',
    charset: 'utf8',
    // Moves imports to the top, where they take effect.
    treeShaking: true,
    ignoreAnnotations: true,
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true, useDefineForClassFields: true } },
    // TypeScript emits `let A = class A` for a decorated class, which esbuild would rename.
    keepNames: /^\s*let (\w+) = (?:\w+ = )?class \1\b/m.test(source),
    sourcemap: 'external',
    ...options,
  });
}

const dataUrl = (map: string): string =>
  `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;

function toFunction(file: string, source: string, options: TransformOptions, names: string[]) {
  const supported = { 'dynamic-import': false };
  const result = transform(file, source, { ...options, supported });
  const map = JSON.stringify({ ...JSON.parse(result.map), sources: [pathToFileURL(file).href] });
  const code = result.code.replace(loweredImport, (found) =>
    'Promise.resolve().then(() => (__import('.padEnd(found.length),
  );
  registerFile(file, map);
  const run = compileFunction(code + dataUrl(map), names, {
    filename: file,
  }) as Compiled['run'];
  return { run, code };
}

const comment = String.raw`//.*\n|/\*[\s\S]*?\*/\n`;
/**
 * esbuild puts the helpers for lowered syntax, such as `using` and decorators, before the imports.
 */
const helper = String.raw`var __\w+ = .*\n(?:[ }].*\n)*`;
const importStatement = String.raw`(?:import[ {"]|export \*)[^;]*?"[^"\n]*"[^;\n]*;.*\n`;
const throughImports = new RegExp(`^(?:(?:${comment}|${helper})*${importStatement})*`);

/**
 * esbuild cannot turn top-level `await` into CommonJS. So the module is normalized first, to
 * imports, a body and one export list. The body then moves into an async function, on the same
 * lines, and hands its exports to `__async` as getters.
 */
function asyncBody(file: string, source: string, dialect: TransformOptions): string {
  const { code, map } = transform(file, source, { ...dialect, format: 'esm', lineLimit: 0 });
  const [head = ''] = throughImports.exec(code) ?? [];
  const list = /^export \{\n((?: {2}.*\n)*)\};\n/m.exec(code);
  const getters = (list?.[1] ?? '').split('\n').flatMap((line) => {
    const [local, name = local] = line.trim().replace(/,$/, '').split(' as ');
    return local ? [`get ${name}() { return ${local}; }`] : [];
  });
  const body = code.slice(head.length).replace(list?.[0] ?? '', '');
  const start = `__async(async (__exports) => { __exports({ ${getters.join(', ')} });`;
  // The opening takes a line of its own, which the source map has to skip.
  const parsed = JSON.parse(map);
  const lines: string[] = parsed.mappings.split(';');
  lines.splice(head.split('\n').length - 1, 0, '');
  const shifted = JSON.stringify({ ...parsed, mappings: lines.join(';') });
  return `${head}${start}\n${body}\n});${dataUrl(shifted)}`;
}

function compileModule(file: string, source: string, dialect: TransformOptions): Compiled {
  const absent = { require: 'undefined', module: 'undefined', exports: 'undefined' };
  const define = { ...absent, 'import.meta': '__meta' };
  const options = { ...dialect, format: 'cjs', banner: '"use strict";', define } as const;
  const compile = (text: string, isAsync: boolean): Compiled => {
    const { run, code } = toFunction(file, text, options, moduleNames);
    const imports = [...code.matchAll(staticImport)].map(([, name = '']) => JSON.parse(name));
    return { isModule: true, isAsync, imports, run };
  };
  try {
    return compile(source, false);
  } catch (error) {
    if (!String(error).includes('Top-level await')) throw error;
    return compile(asyncBody(file, source, dialect), true);
  }
}

function compileCommon(file: string, source: string): Compiled {
  const common = { isModule: false, isAsync: false, imports: [] };
  const mayImport = /^(?!\s*(?:\*|\/[/*])).*(?<![\w.$])import\s*\(/m.test(source);
  if (mayImport || loaderOf(file) !== 'js') {
    return { ...common, run: toFunction(file, source, { treeShaking: false }, commonNames).run };
  }
  registerFile(file, undefined);
  const run = compileFunction(source, commonNames, {
    filename: file,
  }) as Compiled['run'];
  return { ...common, run };
}

/**
 * Outside a package of type `module`, tsx turns imports and exports into CommonJS, in which
 * `import.meta` still works.
 */
function compileToCommon(file: string, source: string, dialect: TransformOptions): Compiled {
  const meta = { url: pathToFileURL(file).href, filename: file, dirname: dirname(file) };
  const define = { 'import.meta': JSON.stringify(meta) };
  const { run } = toFunction(file, source, { ...dialect, format: 'cjs', define }, commonNames);
  return { isModule: false, isAsync: false, imports: [], run };
}

function compileFile(file: string, tsx: TsxProject | undefined): Compiled {
  const source = readText(file).replace(/^#!/, '//');
  const type = declaredType(file);
  if (tsx?.compiler !== undefined) {
    const code = transpiled(file, source, type === 'module', tsx.compiler, tsx.compilerOptions);
    return type === 'module' ? compileModule(file, code, {}) : compileCommon(file, code);
  }
  const dialect = tsx
    ? { tsconfigRaw: { compilerOptions: tsx.compilerOptions }, keepNames: true }
    : {};
  if (type === 'module') return compileModule(file, source, dialect as TransformOptions);
  try {
    if (tsx !== undefined) return compileToCommon(file, source, dialect as TransformOptions);
    return compileCommon(file, source);
  } catch (error) {
    // As in Node, a file of no declared type is an ES module if it is not valid CommonJS.
    if (type === 'commonjs' || (tsx && !tsx.isLenient)) throw error;
    return compileModule(file, source, dialect as TransformOptions);
  }
}

/** The fault may be the compiler's, so it must not look like a crash of the program. */
function refuseSource(file: string, error: unknown): never {
  const [first] = (error as Partial<TransformFailure>).errors ?? [];
  if (first === undefined) throw error;
  const line =
    first.location === null ? '' : `:${first.location.line}:${first.location.column + 1}`;
  refuse(
    `code that does not compile (${outside(() => relative('.', file))}${line}: ${first.text})`,
  );
}

const cache = new Map<string, Compiled>();

/** Throws for a file that cannot be read, and refuses one that esbuild rejects. */
export function compiled(file: string, project: TsxProject | undefined): Compiled {
  const tsx = project && loaderOf(file) !== 'js' ? project : undefined;
  const key = tsx === undefined ? file : `${file}\0${tsx.key}`;
  let code = cache.get(key);
  try {
    code ??= outside(() => compileFile(file, tsx));
  } catch (error) {
    refuseSource(file, error);
  }
  cache.set(key, code);
  return code;
}
