/**
 * Work of Node's thread pool would complete in real time. In a node, it runs synchronously instead,
 * and its result arrives in an immediate.
 */

import { refusing } from './guards.ts';
import { builtin, type Callback, define, dispatchers, original, overlay, patch } from './patch.ts';

/** Node throws these at the call, instead of passing them to the callback. */
const isBadArgument = (error: unknown): boolean =>
  /^ERR_(INVALID_ARG|OUT_OF_RANGE|CRYPTO_INVALID_)/.test(Object(error).code);

/** Has each function call its synchronous version, which is itself if it has no `Sync` twin. */
function runInline(module: string, names: readonly string[]): void {
  const exports = builtin(module);
  for (const name of names.filter((one) => one in exports)) {
    const work: Callback = exports[`${name}Sync`] ?? exports[name];
    patch(exports, {
      [name](_, ...args: unknown[]) {
        const done = args.pop();
        if (typeof done !== 'function') return original;
        try {
          return void setImmediate(done as Callback, null, work(...args));
        } catch (error) {
          if (isBadArgument(error)) throw error;
          return void setImmediate(done as Callback, error);
        }
      },
    });
  }
}

async function digest(
  _: unknown,
  algorithm: string | { name: string },
  data: ArrayBuffer | ArrayBufferView,
): Promise<ArrayBuffer> {
  const hash = builtin('node:crypto').createHash(
    typeof algorithm === 'string' ? algorithm : algorithm.name,
  );
  hash.update(ArrayBuffer.isView(data) ? data : new Uint8Array(data));
  await new Promise((resolve) => setImmediate(resolve));
  return new Uint8Array(hash.digest()).buffer;
}

/** These have no synchronous version. */
const subtleJobs = `sign verify encrypt decrypt deriveBits deriveKey generateKey exportKey wrapKey
  unwrapKey encapsulateBits encapsulateKey decapsulateBits decapsulateKey`.split(/\s+/);

function installSubtle(): void {
  const jobs = subtleJobs.filter((name) => name in crypto.subtle);
  const virtuals = { digest, ...refusing('call', 'crypto.subtle.', jobs) };
  const module = builtin('node:crypto');
  // Node's module cannot get another `subtle`. The simulated runtime's copy can, and must, because
  // that runtime shares the object with Dissent.
  if (!Object.getOwnPropertyDescriptor(module, 'subtle')?.configurable)
    return patch(crypto.subtle, virtuals);
  const subtle = overlay(crypto.subtle, virtuals);
  define(module, { subtle, webcrypto: overlay(module.webcrypto, {}, { subtle }) });
  define(globalThis, { crypto: overlay(crypto, {}, { subtle }) });
}

function installWebAssembly(): void {
  const real = Reflect.get(globalThis, 'WebAssembly');
  const compile = async (_: unknown, bytes: unknown) => new real.Module(bytes);
  async function instantiate(_: unknown, source: unknown, imports: unknown) {
    const module = source instanceof real.Module ? source : new real.Module(source);
    const instance = new real.Instance(module, imports);
    return module === source ? instance : { module, instance };
  }
  const streams = refusing('call', 'WebAssembly.', ['compileStreaming', 'instantiateStreaming']);
  const view = Object.create(real);
  define(view, dispatchers(real, { compile, instantiate, ...streams }));
  define(globalThis, { WebAssembly: view });
}

export function installThreadPool(): void {
  const zlib = builtin('node:zlib');
  runInline(
    'node:zlib',
    Object.keys(zlib).filter((name) => `${name}Sync` in zlib),
  );
  runInline('node:crypto', [
    'pbkdf2',
    'scrypt',
    'hkdf',
    'randomFill',
    'checkPrime',
    'sign',
    'verify',
  ]);
  // Loggers use these on stdout.
  runInline('node:fs', ['write', 'writev']);
  installSubtle();
  runInline('node:crypto', ['argon2', 'diffieHellman', 'encapsulate', 'decapsulate']);
  runInline('node:fs', ['close', 'fstat', 'fsync', 'fdatasync']);
  installWebAssembly();
}
