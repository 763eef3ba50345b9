/** Compiles and instantiates Go programs, and adapts V8 to their large and growing memories. */

import { readFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { outside } from '../kernel/running.ts';
import { WebAssembly } from '../wasi/engine.ts';

const flags = [
  // Otherwise nearly every growth of a memory causes a full garbage collection.
  '--external-memory-accounted-in-global-limit',
  // Every Go function is a loop around a jump table, on which these only cost compile time.
  '--no-wasm-loop-unrolling',
  '--no-wasm-loop-peeling',
  '--no-wasm-inlining',
  // Without inlining, V8 allocates no call feedback, and would crash when it records some for this.
  '--no-wasm-inlining-call-indirect',
];

/** With the first flag, V8 is slow to free the memories of dead processes. */
const instancesPerCollection = 4;

/** A memory cannot shrink, so a larger one is not kept for the next process. */
const reusedBytesMax = 512 * 2 ** 20;

const emptyPage = Buffer.alloc(65_536);

export type Import = (...args: unknown[]) => unknown;

export interface GoInstance {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly start: () => void;
  /** Call it when the process has ended. */
  readonly release: () => void;
}

interface Reusable {
  readonly memory: GoInstance['memory'];
  readonly start: () => void;
  /** Those of its current process, in the order of the module's imports. */
  readonly imports: Import[];
}

/**
 * Reuses the instances of dead processes, because creating and collecting one is a third of the
 * cost of a restart. All state of a Go program is in its memory, and its addresses do not depend on
 * the memory's size, so a run is the same on a new and a reused instance.
 */
export class GoModule {
  readonly file: string;
  readonly #module: object;
  readonly #idle: Reusable[] = [];
  /** The memory of a new instance. */
  #image: Buffer | undefined;
  #created = 0;

  constructor(file: string) {
    this.file = file;
    // It is named after its contents, and not watched: every worker's `go build` touches it.
    this.#module = outside(() => new WebAssembly.Module(readFileSync(file)));
  }

  instantiate(importOf: (name: string) => Import): GoInstance {
    const instance = this.#reused() ?? this.#create();
    const { memory, start, imports } = instance;
    for (const { name } of WebAssembly.Module.imports(this.#module)) imports.push(importOf(name));
    const release = (): void => {
      if (memory.buffer.byteLength <= reusedBytesMax) this.#idle.push(instance);
    };
    return { memory, start, release };
  }

  #reused(): Reusable | undefined {
    const instance = this.#idle.pop();
    if (instance === undefined || this.#image === undefined) return undefined;
    instance.imports.length = 0;
    const bytes = Buffer.from(instance.memory.buffer);
    // Writing to the many untouched pages would make them resident.
    for (let at = this.#image.copy(bytes); at < bytes.length; at += emptyPage.length) {
      const end = at + emptyPage.length;
      if (emptyPage.compare(bytes, at, end) !== 0) bytes.fill(0, at, end);
    }
    return instance;
  }

  #create(): Reusable {
    if (++this.#created % instancesPerCollection === 0) globalThis.gc?.();
    const imports: Import[] = [];
    const namespaces: Record<string, Record<string, Import>> = {};
    for (const [i, { module, name }] of WebAssembly.Module.imports(this.#module).entries()) {
      namespaces[module] = { ...namespaces[module], [name]: (...args) => imports[i]?.(...args) };
    }
    const { memory, _start: start } = new WebAssembly.Instance(this.#module, namespaces).exports;
    this.#image ??= Buffer.from(memory.buffer.slice(0));
    return { memory, start, imports };
  }
}

/** One at a time: a compiled server takes hundreds of megabytes. */
let compiled: GoModule | undefined;

export function compileGo(file: string): GoModule {
  if (compiled === undefined) for (const flag of flags) setFlagsFromString(flag);
  if (compiled?.file !== file) compiled = new GoModule(file);
  return compiled;
}
