/** The module instances of one process: `require`, `import` and the entry point. */

import { builtinModules, isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { sdkStandIn } from '../assertions.ts';
import type { Program } from '../command/program.ts';
import { outside, perProcess } from '../kernel/running.ts';
import { OptionalAddons } from './addons.ts';
import { builtin } from './builtins.ts';
import { type Compiled, compiled } from './compile.ts';
import { type Exports, refusingModule } from './refusing-module.ts';
import { resolveModule } from './resolve.ts';
import { readText } from './sources.ts';
import type { TsxProject } from './tsconfig.ts';

interface Module {
  readonly id: string;
  readonly filename: string;
  readonly parent: Module | null;
  exports: unknown;
  loaded: boolean;
}

const isData = (id: string): boolean => id.endsWith('.json');
const isSource = (id: string): boolean =>
  !id.startsWith('node:') && !isData(id) && !id.endsWith('.node');

/** The export of a namespace that holds what `require` returns. */
const interopExport = 'module.exports';

const jsonTexts = new Map<string, string>();

function readJson(file: string): unknown {
  if (!jsonTexts.has(file)) jsonTexts.set(file, readText(file));
  return JSON.parse(jsonTexts.get(file) as string);
}

/**
 * The namespace of a CommonJS or built-in module, marked so that esbuild's interop code takes it as
 * it is.
 */
function namespaceOf(exports: unknown): Exports {
  const namespace = Object.defineProperty({ default: exports }, '__esModule', { value: true });
  for (const name of Object.keys(Object(exports) as object)) {
    if (name in namespace) continue;
    const get = (): unknown => (exports as Exports)[name];
    Object.defineProperty(namespace, name, { get, enumerable: true });
  }
  return namespace;
}

class Modules {
  /** The path of the entry point. */
  main: string | undefined;
  #tsx: TsxProject | undefined;
  readonly #addons = new OptionalAddons();
  readonly #cache: Record<string, Module> = Object.create(null);
  /** For modules with top-level `await`: the completion of their body. */
  readonly #bodies = new Map<string, Promise<void>>();
  readonly #evaluations = new Map<string, Promise<void>>();

  builtin(name: string): unknown {
    if (name !== 'module') return builtin(name);
    const createRequire = (from: string | URL) =>
      this.#requireFor(String(from).startsWith('file:') ? fileURLToPath(from) : String(from));
    const harmless = { enableCompileCache: () => ({ status: 3 }), syncBuiltinESMExports() {} };
    return { ...refusingModule('module'), ...harmless, builtinModules, isBuiltin, createRequire };
  }

  /**
   * Evaluates a module, waiting for every top-level `await` on the way. Resolves with its
   * namespace.
   */
  async import(id: string): Promise<Exports> {
    await this.#evaluate(id, new Set());
    return this.#namespace(id);
  }

  importWith(id: string, tsx: TsxProject): Promise<Exports> {
    this.#tsx = tsx;
    return this.import(id);
  }

  /** Runs a CommonJS entry point at once, so that ticks precede promises as they do in Node. */
  async start({ file, cwd, preloads = [], tsx }: Program): Promise<void> {
    this.main = file;
    this.#tsx = tsx;
    for (const { specifier, style } of preloads) {
      const id = resolveModule(specifier, join(cwd, 'command'), style, tsx);
      if (style === 'import') await this.import(id);
      else this.#load(id);
    }
    if (compiled(file, tsx).isModule) await this.import(file);
    else this.#load(file);
  }

  #evaluate(id: string, ancestors: ReadonlySet<string>): Promise<void> | undefined {
    if (!isSource(id) || ancestors.has(id)) return undefined;
    const evaluate = async (): Promise<void> => {
      const path = new Set([...ancestors, id]);
      for (const name of compiled(id, this.#tsx).imports) {
        const dependency = resolveModule(name, id, 'import', this.#tsx);
        // Dependencies without a top-level await are loaded together, as cycles among them require.
        if (hasAwait(dependency, this.#tsx)) await this.#evaluate(dependency, path);
      }
      this.#load(id);
      await this.#bodies.get(id);
    };
    if (!this.#evaluations.has(id)) this.#evaluations.set(id, evaluate());
    return this.#evaluations.get(id);
  }

  #namespace(id: string): Exports {
    const exports = this.#load(id);
    const wasModule = this.#tsx?.isLenient && id.endsWith('ts') && Object(exports).__esModule;
    if (wasModule || this.#isModule(id)) return exports as Exports;
    const namespace = namespaceOf(exports);
    if (isSource(id)) Reflect.set(namespace, interopExport, exports);
    return namespace;
  }

  #require(id: string, parent: string): unknown {
    const exports = this.#load(id, parent) as Exports;
    return Object.hasOwn(Object(exports), interopExport) && this.#isModule(id)
      ? exports[interopExport]
      : exports;
  }

  #isModule(id: string): boolean {
    return isSource(id) && compiled(id, this.#tsx).isModule;
  }

  #load(id: string, parent?: string): unknown {
    if (id.startsWith('node:')) return this.builtin(id.slice('node:'.length));
    if (id.endsWith('.node')) this.#addons.fail(id);
    const known = this.#cache[id];
    if (known !== undefined) return known.exports;
    if (!isSource(id)) {
      const exports = outside(() => readJson(id));
      this.#cache[id] = { id, filename: id, parent: null, exports, loaded: true };
      return exports;
    }
    const code = compiled(id, this.#tsx);
    const from = this.#cache[parent ?? ''] ?? null;
    const module: Module = { id, filename: id, parent: from, exports: {}, loaded: false };
    this.#cache[id] = module;
    if (id === this.main && !code.isModule) Reflect.set(process, 'mainModule', module);
    try {
      this.#addons.loading(id, () => this.#run(module, code));
    } catch (error) {
      delete this.#cache[id];
      throw error;
    }
    module.loaded = true;
    return module.exports;
  }

  #run(module: Module, { isModule, run }: Compiled): void {
    const { id, exports } = module;
    const resolve = (name: string | URL): string =>
      resolveModule(String(name), id, 'import', this.#tsx);
    const dynamicImport = async (name: string | URL) => this.import(resolve(name));
    if (!isModule) {
      const require = this.#requireFor(id);
      Object.assign(module, { require, path: dirname(id), paths: [], children: [] });
      run.call(exports, exports, require, module, id, dirname(id), dynamicImport);
      return;
    }
    const meta = {
      url: outside(() => pathToFileURL(id).href),
      filename: id,
      dirname: dirname(id),
      main: id === this.main,
      resolve: (name: string) =>
        isBuiltin(name) ? resolve(name) : pathToFileURL(resolve(name)).href,
    };
    const runAsync = (body: (define: (getters: object) => void) => Promise<void>): void => {
      const define = (getters: object): void => {
        const marked = {
          ...Object.getOwnPropertyDescriptors(getters),
          __esModule: { value: true },
        };
        Object.defineProperties(module.exports, marked);
      };
      this.#bodies.set(id, body(define));
    };
    run((name: string) => this.#namespace(resolve(name)), module, meta, dynamicImport, runAsync);
  }

  #requireFor(file: string): (name: string) => unknown {
    const resolve = (name: string): string => resolveModule(name, file, 'require', this.#tsx);
    const require = (name: string): unknown =>
      sdkStandIn(name, file) ?? this.#require(resolve(name), file);
    const main = this.#cache[this.main ?? ''];
    return Object.assign(require, { resolve, main, cache: this.#cache, extensions: {} });
  }
}

const awaits = new Map<string, boolean>();

/** Whether a module, or one that it imports, has a top-level `await`. */
function hasAwait(root: string, tsx: TsxProject | undefined): boolean {
  const key = `${root}\0${tsx?.key}`;
  if (!awaits.has(key)) {
    const reached = new Set([root]);
    let found = false;
    for (const id of reached) {
      if (!isSource(id)) continue;
      const { isAsync, imports } = compiled(id, tsx);
      found ||= isAsync;
      for (const name of imports) reached.add(resolveModule(name, id, 'import', tsx));
    }
    awaits.set(key, found);
  }
  return awaits.get(key) === true;
}

export const modulesOf = perProcess(() => new Modules());
