/** Fixed addresses, as far as no cluster is needed. */

import assert from 'node:assert/strict';
import { atOf } from '#src/adapter/at';
import { describedSystem } from '#src/adapter/described';
import { listenAdvice } from '#src/adapter/listen/advice';
import { fixedAddresses } from '#src/adapter/listen/declared';
import { hintedLeader } from '#src/adapter/yaml/classify';
import { programStrategy } from '#src/batch/hunt/generate/program';
import { shrink } from '#src/batch/hunt/shrink/shrink';
import { buildSpec } from '#src/run/spec/build-spec';
import { addSystem } from '#src/systems/index';

const client = { read: { GET: '/' }, write: { PUT: '/' } };
const adapter = (more: object) =>
  describedSystem({ name: 'fixed', command: 'kv', client, ...more }, 'kv.yaml');
const nodes = ['n1', 'n2', 'n3'];
const named = ['a:5000', 'b:5000', 'c:5000'];

/** The context of n2, behind proxies. */
function atIn(system, options = {}) {
  const at = (port: number) => ({ host: 'h', port });
  const common = {
    machine: { path: String },
    dataDir: '/d',
    listeners: {},
    peers: { n1: at(31), n3: at(33) },
  };
  const plans = new Map(
    nodes.map((node, i) => [
      node,
      { ...common, node, clientListen: at(11 + i), peerListen: at(21 + i) },
    ]),
  );
  return atOf(plans.get('n2'), plans, system, {
    nodes,
    options,
    fixed: fixedAddresses(system, nodes),
  });
}

describe('listen', () => {
  it('refuses what cannot be routed, or would escape the faults', () => {
    for (const [more, message] of [
      [{ listen: 'node{number}:5000' }, /a list with the address of each/],
      [{ listen: [70_000] }, /listen is/],
      [{ listen: ['300.1.1.1:80'] }, /listen is/],
      [{ listen: 'node:5000' }, /gives the host node to several nodes/],
      [{ listen: ['127.0.1.2:1'] }, /assigns the loopback addresses/],
      [{ listen: { client: [1, 2], peer: named } }, /differ in length/],
      [{ listen: named, network: 'proxies' }, /bypass/],
      [{ listen: named, engine: 'docker' }, /engine/],
      [{ listen: named, hunt: { nodes: [3, 5] } }, /remove hunt.nodes/],
      [{ listen: named, add: 'x', members: 'x' }, /no address for a new one/],
    ] as const)
      assert.throws(() => adapter(more), message);
  });

  it('fixes the network and the size of tests, comparisons and hunts', () => {
    const { name: system } = addSystem(adapter({ listen: [1, 2, 3, 4] }), 'kv.yaml');
    assert.partialDeepStrictEqual(buildSpec({ system }, 1), { nodes: 4, network: 'namespaces' });
    assert.equal(buildSpec({ system: 'raft', alike: ['raft', system] }, 1).nodes, 4);
    assert.throws(() => buildSpec({ system, nodes: 3 }, 1), /has addresses for 4 nodes/);
    assert.throws(() => buildSpec({ system, network: 'proxies' }, 1), /allowed: namespaces/);
    for (let seed = 1; seed < 20; seed++)
      assert.equal(programStrategy.generate({ system }, seed).nodes, 4);
  });

  it('keeps shrinking from removing a node', async () => {
    for (const [listen, size] of [
      [[1, 2, 3, 4, 5], 5],
      [5000, 3],
    ]) {
      const { name: system } = addSystem(adapter({ listen }), 'kv.yaml');
      const failing = { ...buildSpec({ system, world: 'sim' }, 1), operations: [] };
      const { test } = await shrink(failing, {
        fails: async () => true,
        budgetMs: 1,
        nowMs: () => 0,
        seeds: 1,
      });
      assert.equal(test.nodes, size);
    }
  });

  it('finds the leader that a refusal names', () => {
    const at = atIn(adapter({ listen: { client: [8081, 8082, 8083], peer: named } }));
    const hints = ['try http://c:5000/kv', 'A', 'localhost:8083', 'localhost:5000', 'b:5000'];
    assert.deepEqual(
      hints.map((text) => hintedLeader({ code: 503, text, isError: true }, {}, String, at)),
      ['n3', 'n1', 'n3', undefined, undefined],
    );
    const withoutN3 = { ...at, nodes: ['n1', 'n2'], potentialNodes: at.nodes };
    assert.equal(hintedLeader({ code: 503, text: '3' }, {}, String, withoutN3), 'n3');
  });

  it('advises one port, several ports, or nothing', () => {
    const advice = (portsOf: (i: number) => number[]) =>
      listenAdvice(
        nodes.map((node, i) => ({
          node,
          expected: { client: 1, peer: 2 },
          known: [1, 2],
          actual: portsOf(i).map((port) => ({ host: '0.0.0.0', port })),
        })),
        false,
      );
    assert.match(
      advice(() => [5000]),
      /listen: 5000\n.*node1:5000/,
    );
    assert.match(
      advice((i) => [90 + i, 80]),
      /listen: \{client: 80, peer: \[90, 91, 92\]\}/,
    );
    assert.match(
      advice(() => [1, 90]),
      /listen: \{peer: 90\}/,
    );
    assert.equal(
      advice(() => [1, 2, 6060]),
      undefined,
    );
  });
});

describe('placeholders', () => {
  it('give the index, the size, the host name and the client addresses of peers', () => {
    const command = 'kv {index} {count} {hostname} {peers}';
    const system = adapter({ listen: named, command, peers: '{index}={hostname},{peer},{client}' });
    assert.equal(system.command(atIn(system)).join(' '), 'kv 1 3 b 0=a,h:31,h:11 2=c,h:33,h:13');
  });

  it('leave these names to options, lists and shells', () => {
    const [options, lists] = [{ count: 7 }, { hostname: { each: '{node}' } }];
    const system = adapter({ command: `kv {count} {hostname} \${index}`, options, lists });
    assert.equal(system.command(atIn(system, options)).join(' '), `kv 7 n1,n2,n3 \${index}`);
  });
});
