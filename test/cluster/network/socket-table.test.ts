import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { socketTable } from '#src/cluster/network/socket-table';
import { skip } from '#test/support/skip';

describe('the socket table', () => {
  it('has connections in TIME-WAIT only on request', async function () {
    if (process.platform !== 'linux') return skip(this, 'needs /proc');
    await using server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const client = connect(server.address().port, '127.0.0.1').resume();
    await once(client, 'connect');
    const { localPort, remotePort } = client;
    // A read may skip a line while other processes change the table.
    const isListed = (options) =>
      [1, 2, 3].some(() =>
        socketTable('self', options).some(
          ({ local, remote }) => local.port === localPort && remote.port === remotePort,
        ),
      );
    const whileOpen = isListed();
    await once(client.end(), 'close');
    assert.deepEqual([whileOpen, isListed(), isListed({ withClosed: true })], [true, false, true]);
  });
});
