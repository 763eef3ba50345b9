/** A new member gets a long log from all members at once, also where some of them cannot send their part. */

import assert from 'node:assert/strict';
import { defaultLimits } from '#src/builtin/consensus/algorithm';
import { Cluster, testTiming } from '../support/cluster.ts';

const entries = 600;

/** Five nodes with a long log, and n6, which is to join them. */
function cluster(): Cluster {
  const made = new Cluster({
    algorithm: 'omni-paxos',
    size: 5,
    spares: 1,
    seed: 3,
    limits: { ...defaultLimits, maxBatchEntries: 2, keptEntries: 0 },
  });
  const leader = made.awaitLeader();
  const opened = made.ask(leader, { kind: 'open-session' });
  const session = opened.kind === 'ok' ? Number(opened.result) : 0;
  for (let sequence = 1; sequence <= entries; sequence += 1) {
    const command = { f: 'write', key: 'x', value: sequence } as const;
    made.request(leader, { kind: 'command', session, sequence, command }, () => undefined);
    made.run(1);
  }
  made.run(500);
  return made;
}

const followerOf = (made: Cluster): string =>
  made.ids.find((id) => id !== made.awaitLeader() && id !== 'n6') ?? '';

/** How long n6 takes to join. */
function joiningMs(made: Cluster): number {
  const fromMs = made.time.nowMs;
  made.ask(made.awaitLeader(), { kind: 'change-members', members: made.ids }, 20_000);
  const isWhole = (): boolean => (made.status('n6')?.commitIndex ?? 0) > entries;
  made.runUntil('n6 has the whole log', isWhole, 20_000);
  return made.time.nowMs - fromMs;
}

describe('a new member of Omni-Paxos', () => {
  // A member that does not answer costs one wait.
  const slowMs = (): number => 2 * joiningMs(cluster()) + testTiming.electionTimeoutMs;

  it('is not held up by a member that is down', () => {
    const made = cluster();
    made.crash(followerOf(made));
    assert.ok(joiningMs(made) < slowMs());
  });

  it('is not held up by a member that has a snapshot in place of the log', () => {
    const made = cluster();
    made.compact(followerOf(made));
    made.run(100);
    assert.ok(joiningMs(made) < slowMs());
  });
});
