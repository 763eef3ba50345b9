/** Node groups, and what an adapter declares about its size, flags and defaults. */

import assert from 'node:assert/strict';
import { resolveTarget } from '#nemesis/schedule/targets';
import { stream } from '#packages/core/random/random';
import { layoutOf } from '#src/adapter/groups';
import { fittingNodes } from '#src/batch/hunt/generate/build';
import { buildSpec, nodeNames } from '#src/run/spec/build-spec';
import { rolesOf } from '#src/run/spec/roles';
import { addSystem } from '#src/systems/index';

const system = {
  name: 'grouped',
  options: { witnesses: 2 },
  defaults: { nodes: 2, workload: 'set-full', rate: 7, opTimeoutMs: 3000 },
  user: 'nobody',
  command: () => ['server'],
  connect: () => ({}),
  groups: ({ witnesses }) => ({
    primary: { count: 1 },
    replica: { after: 'primary', votes: false, ports: ['admin'] },
    witness: { count: witnesses, servesClients: false, command: () => ['witness'] },
  }),
};

describe('node groups', () => {
  before(() => addSystem(system, './grouped.ts'));

  it('are numbered in order, and start after the groups that they name', () => {
    const layout = layoutOf(system, nodeNames(5), {});
    assert.deepEqual(layout.roles(nodeNames(5)), {
      servers: ['n1', 'n2', 'n3'],
      voters: ['n1', 'n4', 'n5'],
      groups: { primary: ['n1'], replica: ['n2', 'n3'], witness: ['n4', 'n5'] },
    });
    assert.deepEqual(layout.stages, [
      ['n1', 'n4', 'n5'],
      ['n2', 'n3'],
    ]);
    assert.deepEqual(layout.ports, ['admin']);
    const [replica, witness] = [layout.setupOf('n2'), layout.setupOf('n4')];
    assert.deepEqual(
      [replica.command(), witness.command(), witness.user],
      [['server'], ['witness'], 'nobody'],
    );
  });

  it('keep their nodes when members change', () => {
    const spec = buildSpec({ system: 'grouped' }, 1);
    assert.deepEqual(rolesOf(spec, ['n1', 'n3', 'n4', 'n5', 'n6']).groups, {
      primary: ['n1'],
      replica: ['n3', 'n6'],
      witness: ['n4', 'n5'],
    });
  });

  it('determine the default cluster size, and reject one that does not fit', () => {
    const spec = buildSpec({ system: 'grouped', systemOptions: { witnesses: 4 }, rate: 9 }, 1);
    assert.deepEqual(
      [spec.nodes, spec.workload, spec.rate, spec.opTimeoutMs],
      [7, 'set-full', 9, 3000],
    );
    assert.throws(() => buildSpec({ system: 'grouped', nodes: 2 }, 1), {
      name: 'BadInput',
      message: /needs at least 3 nodes \(1 primary, 2 witness\), not 2/,
    });
    assert.throws(
      () => buildSpec({ system: 'redis', nodes: 3, systemOptions: { sentinels: 3 } }, 1),
      /no node of redis serves clients/,
    );
  });

  it('limit the cluster sizes of a hunt', () => {
    addSystem(
      { ...system, name: 'fixed', groups: { a: { count: 5 }, b: { count: 4 } } },
      './fixed.ts',
    );
    assert.equal(fittingNodes({ system: 'fixed' }, 3), 9);
  });

  it('do not give systems under comparison different loads', () => {
    const alike = ['grouped', 'raft'];
    const [a, b] = alike.map((name) => buildSpec({ system: name, alike }, 1));
    assert.deepEqual([a.nodes, a.rate, a.workload], [b.nodes, b.rate, b.workload]);
  });

  it('can be the target of a fault', () => {
    const nodes = nodeNames(6);
    const members = {
      nodes,
      leaders: ['n1'],
      roles: layoutOf(system, nodes, { witnesses: 3 }).roles(nodes),
    };
    const hit = (target, seed = 1) => resolveTarget(target, members, stream(seed, 'target')).nodes;
    assert.deepEqual(hit('witness:all'), ['n4', 'n5', 'n6']);
    assert.deepEqual(hit('primary:leader'), ['n1']);
    assert.equal(hit('witness:leader'), undefined);
    const drawn = (target) => Array.from({ length: 30 }, (_, seed) => hit(target, seed).join());
    assert.deepEqual(new Set(drawn('replica:one')), new Set(['n2', 'n3']));
    assert.deepEqual(new Set(drawn('witness:majority')), new Set(['n4,n5', 'n4,n6', 'n5,n6']));
    const schedule = [{ at: 0, for: 1, fault: { kind: 'kill' }, target: 'witnes:one' }];
    assert.throws(
      () => buildSpec({ system: 'grouped', schedule }, 1),
      /no group "witnes"; allowed: primary, replica, witness/,
    );
  });

  it("are rejected with the field's name if invalid", () => {
    const wrong: [object, RegExp][] = [
      [{ groups: { a: {}, b: {} } }, /only one group may omit its count, but these do: a, b/],
      [{ groups: { a: { after: 'b' }, b: { count: 1 } } }, /groups\.a\.after is "b"/],
      [{ groups: () => ({ a: { cuont: 1 } }) }, /groups\.a\.cuont is not known; there are: count/],
      [{ groups: { a: {} }, command: undefined }, /groups\.a\.command is missing/],
      [{ peerPorts: ['gossip'] }, /peerPorts is \["gossip"\]; allowed: client, peer, admin/],
      [{ flags: [{ flag: '--x', option: 'x', description: '' }] }, /flags\[0\]\.option is "x"/],
      [{ server: { places: [] } }, /server\.program is missing/],
    ];
    for (const [fields, message] of wrong) {
      assert.throws(() => addSystem({ ...system, ...fields }, './grouped.ts'), message);
    }
  });
});
