/**
 * `dqlite-demo` of go-dqlite. The option `libraries` names a directory with another build of
 * `libdqlite.so.0`.
 */

import type { System } from 'dissent/system';
import { hostPort } from '../servers/client.ts';

const system: System = {
  name: 'dqlite',
  options: { libraries: '' },
  install: 'apt-get install go-dqlite',
  network: 'namespaces',
  electionTimeoutMs: 3000,
  command: (at) => [
    'env',
    `LD_LIBRARY_PATH=${String(at.options['libraries'])}`,
    'dqlite-demo',
    `--api=${hostPort(at.listen.client)}`,
    `--db=${hostPort(at.peer(at.node))}`,
    `--dir=${at.dir}`,
    ...(at.node === 'n1' ? [] : [`--join=${hostPort(at.peer('n1'))}`]),
  ],
  connect(address) {
    const closing = new AbortController();
    async function send(key: string, request: RequestInit): Promise<string> {
      const url = `http://${hostPort(address)}/${encodeURIComponent(key)}`;
      const text = await (await fetch(url, { ...request, signal: closing.signal })).text();
      // Errors have the status 200 too.
      if (text.includes('no rows in result set')) return 'null';
      if (text.startsWith('Error: ')) throw new Error(text.trim());
      return text;
    }
    return {
      read: async (key) => JSON.parse(await send(key, {})),
      write: (key, value) => send(key, { method: 'PUT', body: JSON.stringify(value) }),
      close: () => closing.abort(),
    };
  },
};
export default system;
