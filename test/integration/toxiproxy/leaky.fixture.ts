/**
 * A mock of an upstream Toxiproxy that confirms toxics without applying them. As a program, it
 * takes upstream's `-host HOST -port PORT`.
 */

import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { startEmbedded } from '#packages/toxiproxy-server/index';

export interface LeakyServer extends AsyncDisposable {
  readonly url: string;
}

export async function startLeaky(port = 0): Promise<LeakyServer> {
  const inner = await startEmbedded({ host: '127.0.0.1', port: 0, seed: 1 });
  async function answer(request: IncomingMessage): Promise<readonly [number, string]> {
    const { method = 'GET', url = '' } = request;
    const body = await text(request);
    if (url === '/version') return [200, '{"version": "2.99.0"}'];
    if (method === 'POST' && url.endsWith('/toxics')) return [200, body];
    const reply = await fetch(`${inner.url}${url}`, { method, ...(body !== '' && { body }) });
    return [reply.status, await reply.text()];
  }
  const front = createServer((request, response) => {
    void answer(request).then(([status, body]) => response.writeHead(status).end(body));
  });
  await once(front.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(front.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      front.close();
      front.closeAllConnections();
      await inner.close();
    },
  };
}

if (import.meta.main) await startLeaky(Number(process.argv.at(-1)));
