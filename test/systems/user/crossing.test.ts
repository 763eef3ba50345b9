/** For nodes that advertise a single address, the source address identifies the connecting peer. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { arrival, departure, sourceHost } from '#src/adapter/crossing';
import { skip } from '#test/support/skip';

async function listening(server: Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

describe('source-address routing (crossing)', () => {
  it('routes each node through its own link to the port that it dialled', async function () {
    if (process.platform !== 'linux') return skip(this, 'needs Linux');
    const program = createServer({ allowHalfOpen: true }, (socket) => {
      // `text` would destroy the socket at the end of its input.
      const chunks: Buffer[] = [];
      socket.on('data', (chunk) => chunks.push(chunk));
      socket.on('end', () => socket.end(`heard ${Buffer.concat(chunks).toString()}`));
    });
    const port = await listening(program);
    const end = arrival(new Set([port]));
    const link = { host: '127.0.0.1', port: await listening(end) };
    const start = departure(port, new Map([[sourceHost(1), link]]));
    const address = { host: '127.0.0.1', port: await listening(start) };
    try {
      const sendFrom = async (localAddress: string): Promise<string> => {
        const socket = connect({ ...address, localAddress, allowHalfOpen: true });
        socket.on('error', () => undefined);
        socket.end('hello');
        return text(socket).catch(() => 'nothing');
      };
      assert.equal(await sendFrom(sourceHost(1)), 'heard hello');
      assert.doesNotMatch(await sendFrom(sourceHost(2)), /heard/);
    } finally {
      for (const server of [program, end, start]) server.close();
    }
  });
});
