/** In-process servers and nodes for the tests of YAML adapters. */

import { once } from 'node:events';
import { createServer } from 'node:http';

export const address = (port) => ({ host: '127.0.0.1', port });

const listenOf = (node) => ({
  client: address(Number(`700${node[1]}`)),
  peer: address(Number(`710${node[1]}`)),
});

export const atOf = (node, more = {}) => ({
  node,
  number: Number(node[1]),
  nodes: ['n1', 'n2', 'n3'],
  options: {},
  peers: {},
  listen: listenOf(node),
  listenOf,
  peer: (one) => listenOf(one).peer,
  ...more,
});

/** Call it in a suite. The servers stop after each test. */
export function testServers() {
  const stops = [];
  afterEach(() => {
    for (const stop of stops.splice(0)) stop();
  });
  const listen = async (server) => {
    server.on('connection', (socket) => stops.push(() => socket.destroy()));
    stops.push(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return address(server.address().port);
  };
  /** `respond` returns `[status, body, headers]`. */
  const http = (respond) =>
    listen(
      createServer((request, response) => {
        void request.toArray().then((parts) => {
          const [status, body = '', headers] = respond(request, parts.join(''));
          response
            .writeHead(status, headers)
            .end(typeof body === 'string' ? body : JSON.stringify(body));
        });
      }),
    );
  /** Returns an address at which nothing listens any more. */
  const closed = async () => {
    const server = createServer();
    const former = await listen(server);
    await once(server.close(), 'close');
    return former;
  };
  return { listen, http, closed };
}
