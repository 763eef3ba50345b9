/** Nodes whose limits differ, as during an upgrade: who lacks much of the log gets it all the same. */

import assert from 'node:assert/strict';
import { defaultLimits, type Limits } from '#src/builtin/consensus/algorithm';
import { Cluster } from './support/cluster.ts';

const entries = 400;

/** Entries that the late node and the others send at once. */
const mixes = [
  [8, 8],
  [32, 8],
  [8, 32],
  [256, 8],
  [8, 256],
] as const;

const clusterOf = (
  algorithm: string,
  size: number,
  own: Partial<Limits>,
  others: Partial<Limits>,
): Cluster =>
  new Cluster({
    algorithm,
    size,
    spares: 4 - size,
    seed: 1,
    limits: (id) => ({ ...defaultLimits, ...(id === 'n4' ? own : others) }),
  });

function write(cluster: Cluster, leader: string): void {
  const opened = cluster.ask(leader, { kind: 'open-session' });
  const session = opened.kind === 'ok' ? Number(opened.result) : 0;
  for (let sequence = 1; sequence <= entries; sequence += 1) {
    const command = { f: 'write', key: 'x', value: sequence } as const;
    cluster.request(leader, { kind: 'command', session, sequence, command }, () => undefined);
    cluster.run(1);
  }
  cluster.run(500);
}

function assertCatchesUp(cluster: Cluster, late: string): void {
  const isWhole = (): boolean =>
    new Set(cluster.members().map((id) => cluster.status(id)?.commitIndex)).size === 1;
  cluster.runUntil(`${late} knows all that is decided`, isWhole, 5000);
  assert.ok((cluster.status(late)?.commitIndex ?? 0) > entries);
}

describe('a node that sends more, or less, at once than the others', () => {
  for (const algorithm of ['raft', 'paxos', 'omni-paxos', 'viewstamped']) {
    for (const [own, others] of mixes) {
      it(`${algorithm}: catches up after it was down, ${own} beside ${others}`, () => {
        const cluster = clusterOf(
          algorithm,
          4,
          { maxBatchEntries: own },
          { maxBatchEntries: others },
        );
        cluster.awaitLeader();
        cluster.crash('n4');
        const leader = cluster.awaitLeader();
        write(cluster, leader);
        cluster.restart('n4');
        assertCatchesUp(cluster, 'n4');
      });
    }

    for (const [own, others] of [
      [60, 65_536],
      [65_536, 60],
    ] as const) {
      it(`${algorithm}: takes a snapshot in pieces of ${others}, and would send ${own}`, () => {
        const keptEntries = 0;
        const cluster = clusterOf(
          algorithm,
          4,
          { keptEntries, pieceSize: own },
          { keptEntries, pieceSize: others },
        );
        cluster.awaitLeader();
        cluster.crash('n4');
        const leader = cluster.awaitLeader();
        write(cluster, leader);
        for (const id of ['n1', 'n2', 'n3']) cluster.compact(id);
        cluster.run(100);
        cluster.restart('n4');
        assertCatchesUp(cluster, 'n4');
      });
    }
  }

  for (const algorithm of ['raft', 'paxos', 'omni-paxos']) {
    for (const [own, others] of mixes) {
      it(`${algorithm}: joins, ${own} beside ${others}`, () => {
        const cluster = clusterOf(
          algorithm,
          3,
          { maxBatchEntries: own },
          { maxBatchEntries: others },
        );
        const leader = cluster.awaitLeader();
        write(cluster, leader);
        cluster.ask(leader, { kind: 'change-members', members: cluster.ids });
        assertCatchesUp(cluster, 'n4');
      });
    }
  }
});
