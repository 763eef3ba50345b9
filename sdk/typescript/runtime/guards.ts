/** Refuses the calls of a node that would bypass the faults, or would complete in real time. */

import type { Unsupported } from '../io.ts';
import { builtin, define, original, overlay, patch, type Virtuals } from './patch.ts';

/** Synchronous reads stay allowed, because they load modules and configuration. */
const files =
  /^(open(dir)?|read(File|dir|link)|(write|append|copy)File|cp|mk(dir|dtemp)|rename|l?stat|access|exists|realpath|truncate|(un|sym)?link|rm(dir)?|watch(File)?|create\w+Stream)$/;

const guarded: readonly (readonly [Unsupported, module: string, names: RegExp])[] = [
  ['socket', 'net', /^(connect|create(Connection|Server)|Server|Socket)$/],
  ['socket', 'dgram', /^createSocket$/],
  ['socket', 'dns', /^(lookup|resolve|reverse)/],
  ['socket', 'dns/promises', /^(lookup|resolve|reverse)/],
  ['socket', 'http', /^(createServer|get|request)$/],
  ['socket', 'https', /^(createServer|get|request)$/],
  ['socket', 'http2', /^(connect|create(Secure)?Server)$/],
  ['socket', 'tls', /^(connect|createServer)$/],
  ['file', 'fs/promises', files],
  ['file', 'fs', files],
  ['thread', 'worker_threads', /^Worker$/],
  ['thread', 'child_process', /^(exec|execFile|fork|spawn)$/],
  ['call', 'worker_threads', /^(Message|Broadcast)Channel$/],
  ['call', 'crypto', /^generate(Key|KeyPair|Prime)$/],
  ['call', 'zlib', /^(create|[A-Z][a-z])/],
];

/** Virtual functions that refuse. A message shows each name after the prefix. */
export const refusing = (what: Unsupported, prefix: string, names: readonly string[]): Virtuals =>
  Object.fromEntries<Virtuals[string]>(
    names.map((name) => [name, (loop) => loop.refuse(what, prefix + name)]),
  );

export function installGuards(): void {
  // Node creates these sockets at their first use.
  void [process.stdout, process.stderr];
  for (const [what, module, pattern] of guarded) {
    const exports = builtin(`node:${module}`);
    const names = Object.keys(exports).filter((name) => pattern.test(name));
    patch(exports, refusing(what, `${module}.`, names));
  }
  patch(globalThis, {
    ...refusing('socket', '', ['fetch']),
    ...refusing('call', '', ['MessageChannel', 'BroadcastChannel']),
  });
  define(globalThis, {
    Atomics: overlay(Atomics, refusing('call', 'Atomics.', ['wait', 'waitAsync'])),
  });
  const fs = builtin('node:fs');
  patch(fs, {
    openSync: (loop, _: unknown, flags: unknown) =>
      !flags || flags === 'r' ? original : loop.refuse('file', 'fs.openSync'),
  });
  for (const name of ['writeFileSync', 'appendFileSync'])
    patch(fs, {
      [name]: (loop, file: unknown) =>
        file === 1 || file === 2 ? original : loop.refuse('file', `fs.${name}`),
    });
}
