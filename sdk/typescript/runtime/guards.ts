/** Refuses the calls of a node that would bypass the faults, or would complete in real time. */

import type { Unsupported } from '../io.ts';
import { current } from './event-loop.ts';
import {
  builtin,
  type Callback,
  define,
  original,
  overlay,
  patch,
  type Virtuals,
} from './patch.ts';

/**
 * Every function of `fs` but these. Synchronous reads load modules and configuration, and loggers
 * write to descriptors that they have opened earlier. `installFileGuards` has the special cases.
 */
const files = new RegExp(
  `^(?!(${[
    '(access|exists|glob|[fl]?stat|statfs|open(dir|AsBlob)?|read(v|dir|File|link)?|realpath)Sync',
    '(writev?|f(data)?sync|close)(Sync)?|fstat|(write|append)FileSync|mkdirSync',
    'unwatchFile|Dir|Dirent|Stats|Utf8Stream|promises|constants|[A-Z]_OK|_.*',
  ].join('|')})$)`,
);

const guarded: readonly (readonly [Unsupported, module: string, names: RegExp])[] = [
  ['socket', 'net', /^(connect|create(Connection|Server)|Server|(Bound)?Socket|Stream)$/],
  ['socket', 'dgram', /^(create)?Socket$/],
  ['socket', 'dns', /^(lookup|resolve|reverse|Resolver)/],
  ['socket', 'dns/promises', /^(lookup|resolve|reverse|Resolver)/],
  ['socket', 'http', /^((create)?Server|get|request|ClientRequest|WebSocket)$/],
  ['socket', 'https', /^((create)?Server|get|request)$/],
  ['socket', 'http2', /^(connect|create(Secure)?Server|performServerHandshake)$/],
  ['socket', 'tls', /^(connect|(create)?Server|TLSSocket)$/],
  ['socket', 'inspector', /^(open|waitForDebugger)$/],
  ['socket', 'inspector/promises', /^(open|waitForDebugger)$/],
  ['file', 'fs/promises', /^(?!constants$)/],
  ['file', 'fs', files],
  ['file', 'sqlite', /^backup$/],
  ['file', 'wasi', /^WASI$/],
  ['file', 'zlib', /^(ZipFile|zipFiles)$/],
  ['thread', 'worker_threads', /^(Worker|postMessageToThread)$/],
  ['thread', 'child_process', /^(exec|execFile|spawn|fork|ChildProcess)$/],
  ['thread', 'cluster', /^fork$/],
  ['call', 'worker_threads', /^(Message|Broadcast)Channel$/],
  ['call', 'crypto', /^generate(Key|KeyPair|Prime)$/],
  ['call', 'zlib', /^(create|(?!ZipFile)[A-Z][a-z])/],
  ['call', 'ffi', /^(dlopen|DynamicLibrary)$/],
];

/** Virtual functions that refuse. A message shows each name after the prefix. */
export const refusing = (what: Unsupported, prefix: string, names: readonly string[]): Virtuals =>
  Object.fromEntries<Virtuals[string]>(
    names.map((name) => [name, (loop) => loop.refuse(what, prefix + name)]),
  );

/** Loads a module without its warning that it is experimental. Empty if this Node lacks it. */
function quietly(module: string): Record<string, unknown> {
  const warn = Reflect.get(process, 'emitWarning');
  define(process, { emitWarning: () => undefined });
  try {
    return builtin(`node:${module}`);
  } catch {
    return {};
  } finally {
    define(process, { emitWarning: warn });
  }
}

/** A getter may load much of Node, so its function is patched at its first use. */
function guard(owner: object, virtuals: Virtuals): void {
  for (const [name, virtual] of Object.entries(virtuals)) {
    const found = Object.getOwnPropertyDescriptor(owner, name);
    const patched = (): unknown => {
      if (typeof Reflect.get(owner, name) === 'function') patch(owner, { [name]: virtual });
      return Reflect.get(owner, name);
    };
    if (!found?.get) patched();
    else
      Object.defineProperty(owner, name, {
        get: () => Object.defineProperty(owner, name, found) && patched(),
        set(value) {
          define(owner, { [name]: value });
        },
      });
  }
}

/** Refuses a call on a file, unless its arguments are harmless. */
const unless =
  (call: string, isHarmless: (...args: never[]) => unknown): Virtuals[string] =>
  (loop, ...args) =>
    isHarmless(...args) ? original : loop.refuse('file', call);

const inMemory = /^(:memory:|file::memory:.*|file:.*[?&]mode=memory.*|)$/;

/** An `import` of this module keeps the original class, so the methods must refuse too. */
function installSqliteGuards(): void {
  const sqlite = quietly('sqlite');
  const methods = Object(Object(sqlite['DatabaseSync']).prototype);
  for (const name of ['exec', 'prepare', 'createTagStore'].filter((one) => one in methods)) {
    const real: Callback = methods[name];
    methods[name] = function onlyInMemory(this: { location(): unknown }, ...args: unknown[]) {
      if (this.location()) current.getStore()?.refuse('file', 'sqlite.DatabaseSync');
      return real.apply(this, args);
    };
  }
  const open = unless('sqlite.DatabaseSync', (path) => inMemory.test(String(path)));
  guard(sqlite, { Database: open, DatabaseSync: open });
}

function installFileGuards(): void {
  const fs = builtin('node:fs');
  const assertions = process.env['ANTITHESIS_SDK_LOCAL_OUTPUT'];
  const isOutput = (file: unknown): boolean => file === 1 || file === 2 || file === assertions;
  patch(fs, {
    openSync: unless('fs.openSync', (file, flags) => !flags || flags === 'r' || isOutput(file)),
    writeFileSync: unless('fs.writeFileSync', isOutput),
    appendFileSync: unless('fs.appendFileSync', isOutput),
  });
  patch(fs, { mkdirSync: unless('fs.mkdirSync', (path) => fs.existsSync(path)) });
  installSqliteGuards();
}

export function installGuards(): void {
  // Node creates these sockets at their first use.
  for (const stream of ['stdout', 'stderr']) Reflect.get(process, stream);
  for (const [what, module, pattern] of guarded) {
    const exports = quietly(module);
    const names = Object.keys(exports).filter((name) => pattern.test(name));
    guard(exports, refusing(what, `${module}.`, names));
  }
  const calls = ['MessageChannel', 'BroadcastChannel', 'CompressionStream', 'DecompressionStream'];
  guard(globalThis, {
    ...refusing('socket', '', ['fetch', 'WebSocket', 'EventSource']),
    ...refusing('call', '', calls),
  });
  define(globalThis, {
    Atomics: overlay(Atomics, refusing('call', 'Atomics.', ['wait', 'waitAsync'])),
  });
  installFileGuards();
}
