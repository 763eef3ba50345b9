/**
 * Work of Node's thread pool would complete in real time. In a node, it runs synchronously instead,
 * and its result arrives in an immediate.
 */

import { refusing } from './guards.ts';
import { builtin, type Callback, define, original, overlay, patch } from './patch.ts';

/** Has each function call its synchronous version, which is itself if it has no `Sync` twin. */
function runInline(module: string, names: readonly string[]): void {
  const exports = builtin(module);
  for (const name of names) {
    const work: Callback = exports[`${name}Sync`] ?? exports[name];
    patch(exports, {
      [name](_, ...args: unknown[]) {
        const done = args.pop();
        if (typeof done !== 'function') return original;
        try {
          return void setImmediate(done as Callback, null, work(...args));
        } catch (error) {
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
const subtleJobs =
  'sign verify encrypt decrypt deriveBits deriveKey generateKey exportKey wrapKey unwrapKey';

function installSubtle(): void {
  const virtuals = { digest, ...refusing('call', 'crypto.subtle.', subtleJobs.split(' ')) };
  const module = builtin('node:crypto');
  // Node's module cannot get another `subtle`. The simulated runtime's copy can, and must, because
  // that runtime shares the object with Dissent.
  if (!Object.getOwnPropertyDescriptor(module, 'subtle')?.configurable)
    return patch(crypto.subtle, virtuals);
  const subtle = overlay(crypto.subtle, virtuals);
  define(module, { subtle, webcrypto: overlay(module.webcrypto, {}, { subtle }) });
  define(globalThis, { crypto: overlay(crypto, {}, { subtle }) });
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
}
