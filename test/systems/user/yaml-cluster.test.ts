/** How a YAML adapter starts and forms a cluster, and finds its leader. */

import assert from 'node:assert/strict';
import { describedSystem } from '#src/adapter/described';
import { leaderOnly } from '#src/adapter/leader-only';
import { atOf, testServers } from './yaml-support.ts';

const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } };
const adapter = (more) => describedSystem({ name: 'x', command: 'x', client, ...more }, 'x.yaml');

describe('the cluster of a YAML adapter', () => {
  const { http } = testServers();
  const nodes = (respond) =>
    Promise.all(
      ['n1', 'n2', 'n3'].map(async (node) =>
        atOf(node, {
          listen: {
            client: await http(({ url }, body) => respond(`${node} ${url} ${body}`.trim())),
          },
        }),
      ),
    );

  it('bootstraps its first node and joins the others, at their first start only', () => {
    const system = adapter({
      command: 'x {join} data',
      bootstrap: '-new',
      join: '-join {first.client}',
    });
    assert.deepEqual(system.command(atOf('n1')), ['x', '-new', 'data']);
    assert.deepEqual(system.command(atOf('n2')), ['x', '-join', '127.0.0.1:7001', 'data']);
    assert.deepEqual(system.command(atOf('n2', { hasStarted: true })), ['x', 'data']);
    assert.deepEqual(adapter({ join: '{first.peer.port}' }).command(atOf('n3')), ['x', '7101']);
  });

  it('is formed by steps in order, each retried until it succeeds', async () => {
    const requests = [];
    const all = await nodes((request) => [
      200,
      requests.push(request) === 2 ? { Err: 'electing' } : { Ok: null },
    ]);
    const form = [
      { POST: '/init' },
      { POST: '/join', for: 'others', body: { id: '{node}' } },
      { run: 'echo {node}', for: 'all', ok: { has: 'n{number}' } },
      { POST: '/go', for: 'others', to: 'self' },
    ];
    await adapter({ form }).form(all);
    assert.deepEqual(requests, [
      'n1 /init',
      'n1 /join {"id":"n2"}',
      'n1 /join {"id":"n2"}',
      'n1 /join {"id":"n3"}',
      'n2 /go',
      'n3 /go',
    ]);
  });

  it('names a step that is wrong or keeps failing', async () => {
    const form = { POST: '/join', for: 'others' };
    await assert.rejects(
      adapter({ form, startTimeoutMs: 300 }).form(await nodes(() => [400])),
      /step 1 for n2 kept failing/,
    );
    assert.throws(() => adapter({ form: [{ ...form, for: 'rest' }] }), /form\[0\]\.for is "rest"/);
  });

  it('sends writes only to the leader with `leaderOnly`, and rediscovers it after an error', async () => {
    let leader = 'n1';
    const all = await nodes(() => [200, { leader }]);
    const system = adapter({
      leaderOnly: 'writes',
      leads: { GET: '/', field: 'leader', is: '{node}' },
    });
    const connect = leaderOnly({ system, at: (node) => all[node[1] - 1] }, async (node) => ({
      invoke: async ({ f }) =>
        f === 'read' || node === leader ? node : Promise.reject(new Error('500')),
    }));
    const [first, second] = [await connect('n1'), await connect('n2')];
    assert.equal(await first.invoke({ f: 'write' }), 'n1');
    assert.equal(await second.invoke({ f: 'read' }), 'n2');
    await assert.rejects(second.invoke({ f: 'write' }), { name: 'Refused' });
    leader = 'n3';
    await assert.rejects(first.invoke({ f: 'write' }), { message: '500' });
    await assert.rejects(first.invoke({ f: 'write' }), { name: 'Refused' });
    assert.throws(() => adapter({ leaderOnly: 'all' }), /leads is missing/);
  });

  it('accepts a number in `go.env`, and names a wrong field of `go`', () => {
    assert.equal(adapter({ go: { package: '.', env: { GOGC: 200 } } }).go.env.GOGC, 200);
    assert.throws(() => adapter({ go: { package: '.', tags: 'a' } }), /go\.tags is "a"/);
  });
});
