/** The final check `reconfiguration`, on a scripted program. */

import assert from 'node:assert/strict';
import { probeReconfiguration } from '#src/run/recovery/operations';
import { buildSpec } from '#src/run/spec/build-spec';

/** The error of the last operation. `mayRemove` gets whether the node leads. */
async function errorWith(mayRemove) {
  let [leader, nowNs] = ['n1', 0];
  const operator = {
    startSpare: async () => 'n4',
    async handOver(to = 'n1') {
      leader = to;
      return { kind: 'confirmed' };
    },
    changeMembers: async (change) =>
      change().includes('n4') || mayRemove(leader === 'n4')
        ? { kind: 'confirmed' }
        : { kind: 'unconfirmed', why: 'refused' },
  };
  const nodes = ['n1', 'n2', 'n3'];
  const world = { nodes, operator, leaders: async () => [leader] };
  const clock = { nowNs: () => nowNs, sleepUntil: async (ns) => (nowNs = ns) };
  const records = [];
  await probeReconfiguration({
    run: { spec: buildSpec({ system: 'raft', nodes: 3 }, 1), stage: { system: { world } } },
    core: { nodes, clock, signal: new AbortController().signal },
    running: nodes,
    requests: [],
    own: { lastAcknowledged: () => undefined },
    electionTimeoutMs: 100,
    patience: { opTimeoutMs: 100, recoveryTimeoutMs: 1000 },
    record: (one) => records.push(one),
  });
  assert.deepEqual(records.at(-1).nodes, nodes);
  return records.at(-1).error;
}

describe('the final membership change of a program', () => {
  it('may need a transfer before the leader is removed, but must then complete', async () => {
    assert.equal(await errorWith((leads) => !leads), undefined);
    assert.equal(await errorWith(() => false), 'refused');
  });
});
