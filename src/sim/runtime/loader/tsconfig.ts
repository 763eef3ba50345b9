/** The part of tsconfig.json that affects how tsx and ts-node resolve and compile a program. */

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { plainJsonOf } from '#packages/core/user-files/jsonc';
import { readText } from './sources.ts';

export type Runner = 'tsx' | 'ts-node';

export interface TsxProject {
  /** For ts-node: the main file of the project's TypeScript. */
  readonly compiler?: string;
  /** TypeScript keeps its default export and top-level `await` where it becomes CommonJS. */
  readonly isLenient?: true;
  /** The files of modules that need not be installed, by their specifier. */
  readonly provided?: ReadonlyMap<string, string>;
  /** Identifies it in caches. */
  readonly key: string;
  /** `baseUrl` is absolute. */
  readonly compilerOptions: {
    readonly baseUrl?: string;
    readonly module?: string;
    readonly paths?: Readonly<Record<string, readonly string[]>>;
  };
  /** The folder of the file that declares `paths`. */
  readonly pathsBase?: string | undefined;
}

interface Tsconfig extends Partial<TsxProject> {
  readonly extends?: string | string[];
  readonly 'ts-node'?: Partial<TsxProject>;
}

function parse(file: string): Tsconfig {
  try {
    return JSON.parse(plainJsonOf(readText(file)));
  } catch (error) {
    throw new BadInput(`cannot read ${file}: ${(error as Error).message}`);
  }
}

function baseOf(name: string, file: string): string {
  for (const candidate of [name, `${name}/tsconfig.json`]) {
    try {
      const found = createRequire(file).resolve(candidate);
      if (found.endsWith('.json')) return found;
    } catch {
      // It may be the next one.
    }
  }
  throw new BadInput(`${file} extends ${name}, which does not exist`);
}

function read(file: string, children: readonly string[]): TsxProject {
  if (children.includes(file)) throw new BadInput(`${file} extends itself`);
  const { extends: names = [], compilerOptions: own = {} } = parse(file);
  const bases = [names].flat().map((name) => read(baseOf(name, file), [...children, file]));
  const baseUrl = own.baseUrl === undefined ? {} : { baseUrl: resolve(dirname(file), own.baseUrl) };
  return {
    key: file,
    compilerOptions: Object.assign({}, ...bases.map((base) => base.compilerOptions), own, baseUrl),
    pathsBase: own.paths ? dirname(file) : bases.findLast((base) => base.pathsBase)?.pathsBase,
  };
}

function nearest(folder: string): string | undefined {
  const file = join(folder, 'tsconfig.json');
  if (existsSync(file)) return file;
  return dirname(folder) === folder ? undefined : nearest(dirname(folder));
}

function compilerFor(folder: string): string {
  try {
    return createRequire(join(folder, 'command')).resolve('typescript');
  } catch {
    throw new BadInput(
      `ts-node needs the package typescript, which is not installed for ${folder}.\nnext: npm install`,
    );
  }
}

/** Without a tsconfig.json. */
const tsNodeDefaults = { target: 'es2021', module: 'node16', strict: true };

/** Looks in and above `folder`, unless a file is `given`. */
export function tsxProject(runner: Runner, folder: string, given: string | undefined): TsxProject {
  const file = given || nearest(folder);
  const project = file === undefined ? { key: 'tsx', compilerOptions: {} } : read(file, []);
  if (runner === 'tsx') return project;
  const compiler = compilerFor(folder);
  const own = file === undefined ? tsNodeDefaults : parse(file)['ts-node']?.compilerOptions;
  const compilerOptions = { ...project.compilerOptions, ...own };
  return { ...project, key: `${project.key}\0${compiler}`, compiler, compilerOptions };
}

/**
 * The paths that `paths` and `baseUrl` give for a bare specifier. An exact pattern wins, and then
 * the longest prefix.
 */
export function aliasesOf({ compilerOptions, pathsBase = '' }: TsxProject, name: string): string[] {
  const { paths = {}, baseUrl } = compilerOptions;
  const matches = Object.entries(paths).flatMap(([pattern, targets]) => {
    const [prefix = '', suffix] = pattern.split('*');
    if (suffix === undefined) return name === pattern ? [{ rank: name.length + 1, targets }] : [];
    if (!name.startsWith(prefix) || !name.slice(prefix.length).endsWith(suffix)) return [];
    const star = name.slice(prefix.length, name.length - suffix.length);
    return [{ rank: prefix.length, targets: targets.map((one) => one.replace('*', () => star)) }];
  });
  const [best] = matches.sort((a, b) => b.rank - a.rank);
  const targets = best?.targets ?? (baseUrl === undefined ? [] : [name]);
  return targets.map((target) => resolve(baseUrl ?? pathsBase, target));
}
