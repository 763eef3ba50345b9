/** etcd reports errors in gRPC's status, and its JSON gateway in two formats. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createGrpcServer } from 'node:http2';
import { adapter } from '#src/systems/etcd/adapter';

describe('errors of etcd', () => {
  const message = 'etcdserver: no leader';
  for (const [version, body] of Object.entries({
    '3.4': { error: message, message, code: 14 },
    '3.6': { code: 14, message },
  })) {
    it(`${version}: "no leader" is a definite failure`, async () => {
      await using server = createServer((_, response) =>
        response.writeHead(503, { connection: 'close' }).end(JSON.stringify(body)),
      ).listen(0, '127.0.0.1');
      await once(server, 'listening');
      const address = { host: '127.0.0.1', port: server.address().port };
      const client = await adapter.connect(address, { options: {}, isSimulated: true });
      await assert.rejects(client.write('k', 1), { name: 'Refused', message });
    });
  }

  /** The error of a write to a server that handles gRPC calls like this. */
  async function errorFrom(onStream) {
    await using server = createGrpcServer().on('stream', onStream).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = { host: '127.0.0.1', port: server.address().port };
    const client = await adapter.connect(address, { options: {} });
    const error = await client.write('k', 1).then(assert.fail, (thrown) => thrown);
    client.close();
    return error;
  }
  const withStatus = (text) => (stream) =>
    stream.respond(
      { 'grpc-status': '14', 'grpc-message': encodeURIComponent(text) },
      { endStream: true },
    );

  it('gRPC: "no leader" is a definite failure, and a timeout is indeterminate', async () => {
    assert.equal((await errorFrom(withStatus(message))).name, 'Refused');
    const { name, message: text } = await errorFrom(withStatus('etcdserver: request timed out'));
    assert.deepEqual([name, text], ['Error', 'etcdserver: request timed out']);
  });

  it('gRPC: a connection that ends before the status is indeterminate', async () => {
    const error = await errorFrom((stream) => {
      stream.on('error', () => undefined).respond();
      stream.session.destroy();
    });
    assert.equal(error.name, 'Error');
  });
});
