/** A lagging node catches up even if its limits differ from its peers', as during an upgrade. */

import assert from 'node:assert/strict';
import { defaultLimits, type Limits } from '#src/builtin/consensus/algorithm';
import { Cluster } from './support/cluster.ts';

const entries = 400;

/** `maxBatchEntries` of the lagging node and of its peers. */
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
  const isCaughtUp = (): boolean =>
    new Set(cluster.members().map((id) => cluster.status(id)?.commitIndex)).size === 1;
  cluster.runUntil(`${late} knows all that is decided`, isCaughtUp, 5000);
  assert.ok((cluster.status(late)?.commitIndex ?? 0) > entries);
}

describe("a node whose batch or chunk size differs from its peers'", () => {
  for (const algorithm of ['raft', 'paxos', 'omni-paxos', 'viewstamped']) {
    for (const [own, others] of mixes) {
      it(`${algorithm}: catches up after a restart (batches of ${own}, peers ${others})`, () => {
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
      it(`${algorithm}: installs a snapshot (chunks of ${own}, peers ${others})`, () => {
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
      it(`${algorithm}: joins (batches of ${own}, peers ${others})`, () => {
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
