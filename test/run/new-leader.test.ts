/** Which stalled clusters get the write that a leader without a no-op entry needs. */

import assert from 'node:assert/strict';
import { promptNewLeader } from '#src/run/recovery/new-leader';

/** The nodes that get a write during a long wait for n2 to reach index 9. */
async function written(indices, leaders, unelected = []) {
  const sent = [];
  let nowNs = 0;
  const recovery = {
    core: {
      nodes: Object.keys(indices),
      clock: { nowNs: () => nowNs },
      signal: new AbortController().signal,
      connect: () => ({ call: async () => ({ kind: 'ok' }), close() {} }),
    },
    electionTimeoutMs: 100,
    patience: { opTimeoutMs: 100, recoveryTimeoutMs: 1000 },
    plan: { requests: [{ f: 'write', key: 'x', value: 1 }], promptsNewLeader: true },
    own: { substitutesFor: () => [], lastAcknowledged: () => undefined },
    record: ({ node }) => sent.push(node),
  };
  const statuses = Object.entries(indices).map(([node, commitIndex]) => ({
    node,
    commitIndex,
    role: leaders.includes(node) ? 'leader' : 'follower',
  }));
  const prompt = promptNewLeader(recovery, ['n2'], unelected);
  for (; nowNs < 10e9; nowNs += 100e6) await prompt(statuses, 9);
  return sent;
}

describe('a leader below the highest commit index', () => {
  const level = { n1: 9, n2: 8, n3: 8 };

  it('gets a few writes at most', async () => {
    assert.deepEqual(await written(level, ['n3']), ['n3', 'n3', 'n3']);
  });

  it('gets none that could hide a stuck follower', async () => {
    assert.deepEqual(await written({ ...level, n2: 7 }, ['n3']), []);
  });

  it('gets none if it may only believe that it leads', async () => {
    assert.deepEqual(await written(level, ['n2', 'n3']), []);
    assert.deepEqual(await written(level, ['n2'], ['n2']), []);
  });
});
