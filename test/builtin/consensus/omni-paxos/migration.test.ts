/**
 * Parallel log migration: a new member fetches the log from all members, even if some cannot serve
 * their segment.
 */

import assert from 'node:assert/strict';
import { defaultLimits } from '#src/builtin/consensus/algorithm';
import { Cluster, testTiming } from '../support/cluster.ts';

const entries = 600;

/** Five nodes with a long log, and n6, which is to join them. */
function createCluster(): Cluster {
  const cluster = new Cluster({
    algorithm: 'omni-paxos',
    size: 5,
    spares: 1,
    seed: 3,
    limits: { ...defaultLimits, maxBatchEntries: 2, keptEntries: 0 },
  });
  const leader = cluster.awaitLeader();
  const opened = cluster.ask(leader, { kind: 'open-session' });
  const session = opened.kind === 'ok' ? Number(opened.result) : 0;
  for (let sequence = 1; sequence <= entries; sequence += 1) {
    const command = { f: 'write', key: 'x', value: sequence } as const;
    cluster.request(leader, { kind: 'command', session, sequence, command }, () => undefined);
    cluster.run(1);
  }
  cluster.run(500);
  return cluster;
}

const followerOf = (cluster: Cluster): string =>
  cluster.ids.find((id) => id !== cluster.awaitLeader() && id !== 'n6') ?? '';

/** How long n6 takes to join. */
function joiningMs(cluster: Cluster): number {
  const fromMs = cluster.time.nowMs;
  cluster.ask(cluster.awaitLeader(), { kind: 'change-members', members: cluster.ids }, 20_000);
  const isCaughtUp = (): boolean => (cluster.status('n6')?.commitIndex ?? 0) > entries;
  cluster.runUntil('n6 has the whole log', isCaughtUp, 20_000);
  return cluster.time.nowMs - fromMs;
}

describe('a new member of Omni-Paxos', () => {
  // An unresponsive member may cost one timeout.
  const limitMs = (): number => 2 * joiningMs(createCluster()) + testTiming.electionTimeoutMs;

  it('is not held up by a member that is down', () => {
    const cluster = createCluster();
    cluster.crash(followerOf(cluster));
    assert.ok(joiningMs(cluster) < limitMs());
  });

  it('is not held up by a member that has compacted its log', () => {
    const cluster = createCluster();
    cluster.compact(followerOf(cluster));
    cluster.run(100);
    assert.ok(joiningMs(cluster) < limitMs());
  });
});
