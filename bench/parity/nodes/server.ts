/** Runs the library as an HTTP server without glue, as server.yaml describes it. */

import { createServer, type ServerResponse } from 'node:http';
import { type Request, Store } from '../../../sdk/typescript/store.ts';
import type { Library } from './library.ts';
import { endpointOf, startNode } from './process.ts';

const requestsPerClient = 1_000_000;

/** The path is /F/KEY/CLIENT/NUMBER. The body of a `cas` has the old value in its first line. */
function requestOf(path: string, body: string): Request {
  const [, f = '', key = '', client, number] = path.split('/').map(decodeURIComponent);
  const [value = '', from = 'null'] = body.split('\n').toReversed();
  const id = Number(client) * requestsPerClient + Number(number) + 1;
  return { id, client: Number(client), f, key, value, ...(from !== 'null' && { from }) };
}

export function run(library: Library): void {
  const [name = '', dir = '', clientAddress, ownAddress = '', ...peers] = process.argv.slice(2);
  const addresses = new Map(peers.map((peer) => peer.split('=') as [string, string]));
  const store = new Store();
  const waiting = new Map<number, ServerResponse>();
  let lastRole = '';

  function reply(id: number, status: number, text = ''): void {
    waiting.get(id)?.writeHead(status).end(text);
    waiting.delete(id);
  }

  function respond(id: number, value: unknown): void {
    if (value === undefined) reply(id, 404);
    else reply(id, value === false ? 409 : 200, typeof value === 'string' ? value : '');
  }

  const node = startNode(
    library,
    {
      name,
      refuse: (id, leader) => reply(id, 421, JSON.stringify({ leader })),
      role(role, term) {
        const line = `${role} in term ${term}`;
        if (line !== lastRole) console.log(`event: ${line}`);
        lastRole = line;
      },
      applied: (index, value) => console.log(`event: applied ${index} ${value}`),
      execute(request) {
        const isDelete = request.f === 'delete';
        store.apply({ respond: (id, value) => respond(id, isDelete ? null : value) }, request);
      },
    },
    { dir, addresses: addresses.set(name, ownAddress) },
  );

  createServer((message, response) => {
    let body = '';
    message.setEncoding('utf8').on('data', (text: string) => {
      body += text;
    });
    message.on('end', () => {
      if (message.url === '/ready') return void response.end();
      const request = requestOf(message.url ?? '', body);
      waiting.set(request.id, response);
      node.request(request);
    });
  }).listen(endpointOf(clientAddress));
}
