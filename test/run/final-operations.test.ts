/** The final check `reconfiguration`, on a scripted program. */

import assert from 'node:assert/strict';
import { probeReconfiguration } from '#src/run/recovery/operations';
import { buildSpec } from '#src/run/spec/build-spec';

/** `mayRemove` gets whether the node leads, and `valueAt` the leader that reads the sentinel. */
async function lastRecords(mayRemove, valueAt = (_leader) => 77, consistencyModels?) {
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
  const connect = () => ({
    call: async () => ({ kind: 'ok', result: valueAt(leader), node: leader }),
    close() {},
  });
  const resultOf = ({ result }) => ({ value: result, isShown: result === 77 });
  const sentinel = { isStored: true, requests: { resultOf } };
  await probeReconfiguration({
    run: {
      spec: buildSpec({ system: 'raft', nodes: 3, consistencyModels }, 1),
      stage: { system: { world } },
      workload: {},
      sentinel,
    },
    evidence: { history: [], probes: records },
    core: { nodes, clock, connect, signal: new AbortController().signal },
    running: nodes,
    own: { lastAcknowledged: () => undefined },
    electionTimeoutMs: 100,
    plan: { requests: [], limits: 'lenient', operations: 'best-effort' },
    patience: { opTimeoutMs: 100, recoveryTimeoutMs: 1000 },
    record: (one) => records.push(one),
  });
  return Object.fromEntries(records.map((one) => [one.kind, one]));
}

async function errorWith(mayRemove) {
  const { operation } = await lastRecords(mayRemove);
  assert.deepEqual(operation.nodes, ['n1', 'n2', 'n3']);
  return operation.error;
}

describe('the final membership change of a program', () => {
  it('may need a transfer before the leader is removed, but must then complete', async () => {
    assert.equal(await errorWith((leads) => !leads), undefined);
    assert.equal(await errorWith(() => false), 'refused');
  });

  it('reads old data while the new member leads', async () => {
    const { sentinel } = await lastRecords(
      () => true,
      (leader) => (leader === 'n4' ? null : 77),
    );
    assert.deepEqual(sentinel.reads[0], { node: 'n4', outcome: 'missing', text: 'null' });
  });

  it('tells a stale read from a lost write, and allows it under a weak guarantee', async () => {
    const lastRead = async (consistencyModels) => {
      let reads = 0;
      const valueAt = (leader) => (leader === 'n4' && reads++ < 3 ? null : 77);
      return (await lastRecords(() => true, valueAt, consistencyModels)).sentinel.reads[0];
    };
    assert.equal((await lastRead(undefined)).isStale, true);
    assert.equal((await lastRead(['sequential'])).outcome, 'shown');
  });
});
