/**
 * Runs a WASI preview 1 module as a simulated process. It waits through JavaScript Promise
 * Integration, so it needs no thread.
 */

import { basename } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { refusing } from '../kernel/escapes.ts';
import { exited, type VirtualProcess } from '../kernel/process.ts';
import { outside } from '../kernel/running.ts';
import { readSource } from '../loader/sources.ts';
import { WasiCalls } from './calls.ts';
import { WebAssembly } from './engine.ts';

export interface WasiCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, unknown>>;
  readonly delayMs: number;
}

const namespace = 'wasi_snapshot_preview1';

const modules = new Map<string, object>();

function compile(file: string): object {
  const bytes = readSource(file);
  const next = 'next: build it for WASI preview 1, such as with GOOS=wasip1 GOARCH=wasm go build';
  let module: object;
  try {
    module = new WebAssembly.Module(bytes);
  } catch (error) {
    throw new BadInput(`${file} is not a WebAssembly module: ${String(error)}\n${next}`);
  }
  const foreign = WebAssembly.Module.imports(module).find((one) => one.module !== namespace);
  if (foreign === undefined) return module;
  throw new BadInput(
    `${file} imports ${foreign.module}.${foreign.name}, which is not WASI.\n${next}`,
  );
}

/**
 * Returns a function that writes to the module's standard input. Throws BadInput for a module that
 * cannot run.
 */
export function startWasi(process: VirtualProcess, command: WasiCommand): (text: string) => void {
  const { file, args, env, delayMs } = command;
  const { Suspending } = WebAssembly;
  const module = modules.get(file) ?? outside(() => compile(file));
  modules.set(file, module);
  const environment = Object.entries(env).map(([name, value]) => `${name}=${String(value)}`);
  const calls = new WasiCalls(process, [basename(file), ...args], environment);
  const imports = WebAssembly.Module.imports(module).map(({ name }) => {
    const method: unknown = Reflect.get(WasiCalls.prototype, name);
    if (typeof method !== 'function') return [name, refusing(`the WASI call ${name}`)];
    const call = method.bind(calls);
    return [name, WasiCalls.suspending.includes(name) ? new Suspending(call) : call];
  });
  process.handles += 1;
  process.request(delayMs, () => {
    const { exports } = new WebAssembly.Instance(module, {
      [namespace]: Object.fromEntries(imports),
    });
    calls.memory = exports.memory;
    WebAssembly.promising(exports._start)().then(
      () => process.exit({ code: 0 }),
      (error: unknown) => error === exited || process.fail(error, 'uncaughtException'),
    );
  });
  return calls.feed;
}
