/** The administrative requests of a YAML adapter. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { parse } from 'yaml';
import { describedSystem } from '#src/adapter/described';
import type { At } from '#src/adapter/system';

const file = 'examples/systems/kv.yaml';
const systemWith = (yaml: string) =>
  describedSystem({ ...parse(readFileSync(file, 'utf8')), ...parse(yaml) }, file);

/** A node that gives one response to everything, and logs its requests. */
async function nodeWith(node: string, body: string, log: string[] = []) {
  const server = createServer((request, response) => {
    log.push(`${node} ${request.url}`);
    response.end(body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    node,
    nodes: ['n1', 'n2'],
    potentialNodes: ['n1', 'n2', 'n3'],
    options: {},
    peers: {},
    peer: (name: string) => ({ host: `host-${name}`, port: 7 }),
    listen: { client: { host: '127.0.0.1', port: (server.address() as AddressInfo).port } },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  } as unknown as At & Disposable;
}

describe('the operations of a YAML adapter', () => {
  it('read the members in the formats of servers', async () => {
    for (const [fields, body] of [
      ['', '[1,3]'],
      ['', 'n1, n3'],
      ['field: configs', '{"configs":[[1,3],[3]]}'],
      ["field: nodes, each: 'node{index}'", '{"nodes":{"node0":{},"node2":{}}}'],
      ["each: '{peer}'", '["host-n1:7","host-n3:7"]'],
      [
        'name: ID, learner: { field: votes, is: false }',
        '[{"ID":1},{"ID":2,"votes":false},{"ID":3},{}]',
      ],
    ]) {
      using at = await nodeWith('n1', body);
      assert.deepEqual(
        await systemWith(`members: { GET: /, ${fields} }`).members(at),
        ['n1', 'n3'],
        body,
      );
    }
  });

  it('name the field that does not fit the response', async () => {
    using at = await nodeWith('n1', '{"voters":[{"id":1}]}');
    const members = (fields: string) => systemWith(`members: { GET: /, ${fields} }`).members(at);
    await assert.rejects(members(''), /add members.field: 200: \{"voters/);
    await assert.rejects(members('field: nodes'), /no list at nodes/);
    await assert.rejects(members('field: voters'), /check members.name/);
  });

  it('send each step to its node, in order, with exact IDs', async () => {
    const log: string[] = [];
    using leader = await nodeWith('n1', '[{"name":"n1","ID":18446744073709551615}]', log);
    using other = await nodeWith('n2', '', log);
    const system = systemWith(`
      members: { GET: /list, name: name, id: ID }
      add: [{ POST: '/add/{node}', beforeStart: true }, { POST: /join, to: self }]
      remove: { POST: '/remove/{id}' }
      maintenance: { snapshot: { POST: /snapshot }, barrier: { POST: /barrier, to: leader } }`);
    await system.add(other, [leader], async () => void log.push('start'));
    await system.remove(leader, [other], leader);
    for (const run of Object.values(system.maintenance))
      assert.match(await run(other, new AbortController().signal, async () => leader), /^200/);
    assert.deepEqual(log, [
      'n1 /add/n2',
      'start',
      'n2 /join',
      'n1 /list',
      'n1 /remove/18446744073709551615',
      'n2 /snapshot',
      'n1 /barrier',
    ]);
  });

  it('fail on an error in the body, unless `ok` accepts it', async () => {
    using at = await nodeWith('n1', '{"error":"already leads"}');
    await assert.rejects(systemWith('transfer: { POST: / }').transfer(at, at), /already leads/);
    await systemWith('transfer: { POST: /, ok: { has: already } }').transfer(at, at);
  });

  it('are refused if wrongly declared', () => {
    for (const [yaml, message] of [
      ["transfer: { POST: '/{id}' }", /transfer has \{id\}/],
      ['transfer: { POST: /, port: admin }', /transfer.port is "admin"/],
      ['transfer: { POST: /, to: first }', /allowed: leader, self/],
      ['maintenance: { compact: { rpc: Compact } }', /proto is missing.*maintenance.compact/],
      ['demote: { POST: / }', /demote and promote need each other/],
    ] as const)
      assert.throws(() => systemWith(yaml), message);
  });
});
