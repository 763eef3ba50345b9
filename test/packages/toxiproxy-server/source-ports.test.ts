import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, Socket } from 'node:net';
import { Connection } from '#packages/toxiproxy-server/connection';
import { noTraffic } from '#packages/toxiproxy-server/traffic';

describe('the source ports of a proxy', () => {
  it('include a connection that was closed while it dialled', async () => {
    await using server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const sourcePorts = new Set<number>();
    const connection = new Connection(new Socket(), {
      upstream: { host: '127.0.0.1', port: server.address().port },
      seed: 1,
      label: 'test',
      toxics: () => [],
      traffic: noTraffic(),
      sourcePorts,
      onClosed: () => {},
    });
    process.nextTick(() => connection.close('fin'));
    const [{ remotePort }] = await once(server, 'connection');
    assert.deepEqual([...sourcePorts], [remotePort]);
  });
});
