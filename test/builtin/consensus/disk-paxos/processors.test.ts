/**
 * The main property of Disk Paxos: one processor and a majority of the disks suffice for progress.
 */

import assert from 'node:assert/strict';
import { algorithmNamed, rolesIn } from '#src/builtin/consensus/algorithms';
import { Clients } from '../support/clients.ts';
import { Cluster, testTiming } from '../support/cluster.ts';
import { Watch } from '../support/watch.ts';

const t = testTiming.electionTimeoutMs;

/** Four processors, n1 to n4, and the disks n5 to n7. */
function start(seed: number) {
  const watch = new Watch('disk-paxos', 7);
  const cluster = new Cluster({ algorithm: 'disk-paxos', size: 7, seed, observers: [watch] });
  watch.cluster = cluster;
  const clients = new Clients(cluster, 3, seed);
  cluster.awaitLeader();
  cluster.runUntil('requests are answered', () => clients.completed > 5, 20 * t);
  return { cluster, clients };
}

describe('processors of Disk Paxos', () => {
  it('one of four makes progress with two of three disks', () => {
    const { cluster, clients } = start(1);
    for (const node of ['n1', 'n2', 'n3', 'n6']) cluster.crash(node);
    const before = clients.completed;
    cluster.runUntil('n4 leads', () => cluster.status('n4')?.role === 'leader', 10 * t);
    cluster.runUntil('it serves', () => clients.completed > before + 10, 100 * t);
  });

  it('choose no command without a majority of the disks', () => {
    const { cluster } = start(2);
    for (const node of ['n5', 'n7']) cluster.crash(node);
    cluster.run(t);
    const before = cluster.servers.map((node) => cluster.status(node)?.commitIndex);
    cluster.run(20 * t);
    assert.deepEqual(
      cluster.servers.map((node) => cluster.status(node)?.commitIndex),
      before,
    );
    assert.deepEqual(cluster.leaders(), []);
  });

  it('keep a leader that is partitioned from them, since it still reaches the disks', () => {
    const { cluster } = start(3);
    const leader = cluster.awaitLeader();
    for (const other of cluster.servers.filter((node) => node !== leader)) {
      cluster.cut(leader, other);
      cluster.cut(other, leader);
    }
    const { term } = cluster.status(leader) ?? {};
    cluster.run(30 * t);
    assert.deepEqual(cluster.leaders(), [leader]);
    assert.equal(cluster.status(leader)?.term, term);
  });

  it('save a snapshot to disks with long logs, and load it after a restart', () => {
    const { cluster, clients } = start(5);
    const count = (kind: string): number => cluster.messages.get(kind) ?? 0;
    for (const disk of ['n5', 'n6', 'n7']) cluster.compact(disk);
    cluster.runUntil('all have it', () => count('saved') >= 3, 20 * t);
    const loaded = count('chunk');
    cluster.crash('n1');
    cluster.restart('n1');
    cluster.runUntil('n1 has it', () => count('chunk') > loaded, 20 * t);
    const before = clients.completed;
    cluster.runUntil('it serves', () => clients.completed > before + 5, 100 * t);
  });

  it('recover when all nodes restart at once', () => {
    const { cluster, clients } = start(4);
    for (const node of cluster.ids) cluster.crash(node);
    const before = clients.completed;
    for (const node of cluster.ids) cluster.restart(node);
    cluster.runUntil('it serves', () => clients.completed > before + 5, 100 * t);
  });
});

describe('the roles of nodes in Disk Paxos', () => {
  const rolesOf = (count: number, disks = 0) =>
    rolesIn(
      { algorithm: 'disk-paxos', options: { disks } },
      Array.from({ length: count }, (_, i) => `n${i + 1}`),
    );

  it('the last nodes are disks: three by default, or the configured number', () => {
    assert.deepEqual(rolesOf(5), { servers: ['n1', 'n2'], voters: ['n3', 'n4', 'n5'] });
    assert.deepEqual(rolesOf(3), { servers: ['n1', 'n2'], voters: ['n3'] });
    assert.deepEqual(rolesOf(6, 5).servers, ['n1']);
  });

  it('a cluster without a processor is refused', () => {
    assert.throws(() => rolesOf(3, 3), /3 nodes and 3 of them disks has no processor/);
    assert.throws(() => rolesOf(1), /1 node and 1 of them a disk has no processor/);
    assert.throws(() => rolesOf(5, 1.5), /option disks of disk-paxos is 1.5/);
    assert.equal(algorithmNamed('disk-paxos').fewestNodes, 2);
  });
});
