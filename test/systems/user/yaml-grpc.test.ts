/** gRPC in a YAML adapter. The messages are written out as bytes, independently of the driver. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describedSystem } from '#src/adapter/described';
import { atOf, testServers } from './yaml-support.ts';

const files = {
  'kv.proto': `\ufeffsyntax = "proto3";\r\npackage api.v1;
    import "api/types.proto"; import "google/api/annotations.proto"; import "google/protobuf/empty.proto";
    service KV {
      rpc Get(Pair) returns (Reply) { option (google.api.http) = { get: "/kv" }; }
      rpc Set(Pair) returns (google.protobuf.Empty);
      rpc Watch(Pair) returns (stream Reply);
    }`,
  'types.proto': `syntax = "proto3"; package api.v1;
    enum Role { LEADER = 0; FOLLOWER = 1; }
    message Pair { string key = 1; bytes value = 2; uint64 client_id = 3; }
    message Reply { bytes value = 1; bool found = 2; Role role = 3; uint64 leader_id = 4; }`,
  'broken.proto': 'syntax = "proto3";\nmessage {',
};

describe('gRPC in a YAML adapter', () => {
  const { listen, closed } = testServers();
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-grpc-'));
    mkdirSync(join(folder, 'api'));
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(folder, 'api', name), text);
  });
  after(() => rmSync(folder, { recursive: true }));

  const client = {
    read: {
      rpc: 'Get',
      body: { key: '{key}' },
      field: 'value',
      missing: { field: 'found', is: false },
    },
    write: { rpc: 'KV/Set', body: { key: '{key}', value: '{value}', client_id: 5 } },
    refused: ['UNAVAILABLE', { field: 'role', is: 'FOLLOWER' }],
    leader: { field: 'leader_id' },
  };
  const adapter = (changes = {}, more = {}) =>
    describedSystem(
      {
        name: 'x',
        command: 'x',
        proto: 'api/kv.proto',
        client: { ...client, ...changes },
        ...more,
      },
      join(folder, 'x.yaml'),
    );

  /** Each response is a message in hex, a status, or null for a broken connection. */
  async function connect(...responses) {
    const requests = [];
    const serve = async (request, response) => {
      requests.push(`${request.url} ${Buffer.concat(await request.toArray()).toString('hex')}`);
      const next = responses.shift();
      if (next === null) return request.stream.session.destroy();
      if (typeof next === 'number')
        return request.stream.respond(
          { 'grpc-status': next, 'grpc-message': '100%25 full' },
          { endStream: true },
        );
      response.addTrailers({ 'grpc-status': 0 });
      response.end(Buffer.from(`000000000${next.length / 2}${next}`, 'hex'));
    };
    const address = await listen(createServer((...exchange) => void serve(...exchange)));
    return { ...(await adapter().connect(address, atOf('n1'))), requests };
  }

  it('encodes requests, and classifies responses by their fields', async () => {
    const kv = await connect('', '0a01371001', '', '18012003');
    await kv.write('k', 7);
    assert.deepEqual(kv.requests, ['/api.v1.KV/Set 00000000080a016b1201371805']);
    assert.equal(await kv.read('k'), 7);
    assert.equal(await kv.read('k'), null);
    await assert.rejects(kv.read('k'), { name: 'Refused', node: 'n3' });
  });

  it('takes a status from the server for a refusal, but never a broken connection', async () => {
    const kv = await connect(14, 13, null);
    await assert.rejects(kv.write('k', 1), { name: 'Refused' });
    await assert.rejects(kv.write('k', 1), { name: 'Error', message: 'INTERNAL: 100% full' });
    await assert.rejects(kv.write('k', 1), { name: 'Error' });
    assert.equal(kv.requests.length, 3);
  });

  it('takes a connection that was never established for a refusal', async () => {
    const kv = await adapter().connect(await closed(), atOf('n1'));
    await assert.rejects(kv.write('k', 1), { name: 'Refused', node: 'n1' });
  });

  it('is checked against the .proto file before anything starts', () => {
    for (const [changes, message, more] of [
      [{ write: { rpc: 'Put' } }, /client\.write: the method Put is unknown; there are: KV\/Get/],
      [{ write: { rpc: 'Watch' } }, /only unary methods/],
      [
        { write: { rpc: 'Set', body: { val: '{value}' } } },
        /Pair has no field val; there are: key/,
      ],
      [{ write: { rpc: 'Set', body: { client_id: 'x' } } }, /"x" does not fit the field client_id/],
      [{ read: { rpc: 'Get' } }, /client\.read\.field is missing/],
      [{ refused: 503 }, /client has the status 503; allowed: OK, CANCELLED/],
      [{}, /proto is missing/, { proto: undefined }],
      [{}, /cannot load none\.proto: ENOENT/, { proto: 'none.proto' }],
      [{}, /cannot load api\/broken\.proto: .*line 2/, { proto: 'api/broken.proto' }],
    ]) {
      assert.throws(() => adapter(changes, more), message);
    }
  });
});
