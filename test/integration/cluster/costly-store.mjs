/**
 * An adapter and its server, with known costs. A write has a child process write 256 KiB to disk and sends 10 kB to
 * each peer. It is correct for clients of one node.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, createServer as createTcpServer } from 'node:net';

export default {
  name: 'costly',
  options: { reconnects: false },
  command: ({ dir, listen, peers, options }) => [
    process.execPath,
    import.meta.filename,
    JSON.stringify({ dir, listen, peers, options }),
  ],
  connect({ host, port }) {
    const get = async (path) => (await fetch(`http://${host}:${port}/${path}`)).json();
    return { read: get, write: (key, value) => get(`${key}?${value}`) };
  },
};

function serve({ dir, listen, peers, options }) {
  const sockets = new Map();
  let writes = 0;
  async function spend() {
    writes += 1;
    execFileSync('dd', [
      'if=/dev/zero',
      `of=${dir}/${process.pid}-${writes}`,
      'bs=256K',
      'count=1',
      'status=none',
    ]);
    for (const peer of Object.values(peers)) {
      if (options.reconnects) await once(connect(peer).end(Buffer.alloc(10_000)).resume(), 'close');
      else
        sockets
          .set(peer, sockets.get(peer) ?? connect(peer))
          .get(peer)
          .write(Buffer.alloc(10_000));
    }
  }
  createTcpServer((socket) => socket.on('error', () => {}).resume()).listen(listen.peer);
  createServer(async (request, response) => {
    const [key, value] = request.url.split('?');
    const file = `${dir}${key}.log`;
    if (value !== undefined) {
      appendFileSync(file, `\n${value}`);
      await spend();
    }
    response.end(existsSync(file) ? readFileSync(file, 'utf8').split('\n').at(-1) : 'null');
  }).listen(listen.client);
}

if (import.meta.main) serve(JSON.parse(process.argv[2]));
