/** A write that a probe sends may replace the value of a final read, and no other write may. */

import assert from 'node:assert/strict';
import { workloadOf } from '#src/run/folder/recorded';
import { isolate } from '#src/run/recovery/isolation';
import { WorkloadRequests } from '#src/run/recovery/requests/workload-requests';
import { directly, plainProbe, send } from '#src/run/recovery/retry';
import { buildSpec } from '#src/run/spec/build-spec';

const nodes = ['n1', 'n2', 'n3'];

/** The key was updated with 1 and then with 2. Every probe gets `outcome`. */
function recoveryOf(workload: string, f: string, final: number, outcome: object) {
  const spec = buildSpec({ system: 'raft', nodes: 3, workload, schedule: [] }, 1);
  const pair = (name: string, value: unknown, result = value) => [
    { f: name, key: 'k', process: 0, type: 'invoke', value, node: 'n1' },
    { f: name, key: 'k', process: 0, type: 'ok', value: result, node: 'n1' },
  ];
  const history = [
    ...pair(f, 1),
    ...pair(f, 2),
    { f: 'phase', value: 'final', process: 'nemesis', type: 'info' },
    ...pair('read', null, final),
  ].map((op, index) => ({ ...op, index, time: index }));
  const own = new WorkloadRequests(spec, workloadOf({ spec }), history);
  let sent = 0;
  const call = async () => {
    sent += 1;
    return outcome;
  };
  const core = {
    nodes,
    clock: { nowNs: () => 0 },
    connect: () => ({ call, close() {} }),
    learnMembers: async () => undefined,
    signal: new AbortController().signal,
  };
  return {
    own,
    core,
    patience: { opTimeoutMs: 100, recoveryTimeoutMs: 0 },
    plan: { requests: [] },
    electionTimeoutMs: 100,
    run: { spec, stage: { system: { world: { nodes, links: { cut: async () => undefined } } } } },
    sent: () => sent,
    allowed: (values: number[]) => values.filter((one) => own.finalReads(false)[0].allows(one)),
  };
}

describe("a probe's write", () => {
  for (const [title, outcome] of [
    ['another node serves it', { kind: 'ok', result: null, node: 'n3' }],
    ['it times out at another node', { kind: 'info', error: 'timeout', node: 'n3' }],
    ['its own node serves it', { kind: 'ok', result: null }],
  ] as const) {
    it(`explains its value if ${title}`, async () => {
      const recovery = recoveryOf('register', 'write', 2, outcome);
      const probe = directly(recovery.own.probe({ f: 'write', key: 'k', value: 1 }));
      assert.deepEqual(recovery.allowed([0, 1, 2]), [2]);
      await send(recovery, 'n2', [probe]);
      assert.deepEqual(recovery.allowed([0, 1, 2]), [1, 2]);
    });
  }

  it('gets no long timeout at a further node once the recovery limit has expired', async () => {
    let nowNs = 0;
    const call = async (_, timeoutMs) => {
      nowNs += timeoutMs * 1e6;
      return { kind: 'unknown', error: 'timeout' };
    };
    const sleepUntil = async (ns) => {
      nowNs = Math.max(nowNs, ns);
    };
    const core = {
      ...recoveryOf('register', 'write', 2, {}).core,
      clock: { nowNs: () => nowNs, sleepUntil },
      connect: () => ({ call, close() {} }),
    };
    const patience = { opTimeoutMs: 1000, recoveryTimeoutMs: 60_000 };
    await send({ core, patience }, 'n1', [{ ...plainProbe({}), reach: 'any' }]);
    assert.ok(nowNs >= 60e9 && nowNs < 65e9, String(nowNs));
  });

  it('counts each time that it is sent to an isolated leader', async () => {
    const recovery = recoveryOf('counter', 'add', 3, { kind: 'info', error: 'timeout' });
    await isolate(recovery, 'test', ['n1'], 'n1');
    const most = 3 + 2 * recovery.sent();
    assert.ok(recovery.sent() >= 2);
    assert.deepEqual(recovery.allowed([2, 3, most, most + 1]), [3, most]);
  });
});
