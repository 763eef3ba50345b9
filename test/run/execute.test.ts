/** The start and the end of a test, in virtual time. */

import assert from 'node:assert/strict';
import { summarize } from '#checkers/stats';
import { scripted } from '#src/batch/hunt/repro/repro';
import { stalls } from '#src/run/analyze/rule-findings';
import { RunControl } from '#src/run/execute/control';
import { execute } from '#src/run/execute/execute';
import { simulate } from '#src/run/execute/simulate';
import { buildSpec } from '#src/run/spec/build-spec';
import { addWorkload, removeWorkload, workloads } from '#workloads/index';
import { VirtualTimeline } from './virtual-timeline.ts';

/** One second on one node. A request without an outcome from `respond` times out. */
async function onFakeCluster(more, respond, operations?) {
  const request = { system: 'raft', nodes: 1, clients: 1, time: 1, recoveryTimeoutMs: 2000 };
  const built = buildSpec({ ...request, workloadOptions: { cas: false }, ...more }, 1);
  const spec = { ...built, operations };
  const timeline = new VirtualTimeline();
  const call = (sent, timeoutMs: number) =>
    new Promise((resolve) => {
      const outcome = respond(sent, timeline.nowNs());
      timeline.at(timeline.nowNs() + (outcome ? 1 : timeoutMs) * 1e6, () =>
        resolve(outcome ?? { kind: 'info', error: 'timeout' }),
      );
    });
  const system = {
    world: { nodes: ['n1'], leaders: async () => [], links: {} },
    connect: () => ({ call, close() {} }),
    statuses: async () => [],
  };
  const clock = {
    nowNs: () => timeline.nowNs(),
    sleepUntil: (ns: number) =>
      new Promise((resolve) => void timeline.at(ns, () => resolve(undefined))),
  };
  const liveness = { chooseCore: () => ['n1'] };
  const stage = { environment: 'real', system, timeline, clock, liveness };
  const environment = { system, control: new RunControl(), open: () => stage };
  const { history } = await timeline.runUntil(execute(spec, environment, {}));
  return { spec, history, endedNs: timeline.nowNs() };
}

describe('execute', () => {
  it("sends a workload's set-up to a simulated built-in algorithm", async () => {
    const register = workloads.get('register');
    const create = (options, settings) => ({
      ...register.create(options, settings),
      name: 'prepared',
      setup: [{ f: 'write', key: 'prepared', value: 7 }],
      call: () => ({ f: 'read', key: 'prepared' }),
      completion: (_op, outcome) => ({ type: outcome.kind, value: outcome.result }),
    });
    addWorkload({ ...register, name: 'prepared', create }, 'prepared.ts');
    try {
      const request = { system: 'raft', world: 'sim', workload: 'prepared', rate: 20, time: 2 };
      const { history } = await simulate(buildSpec(request, 1));
      const values = history.filter(({ type }) => type === 'ok').map(({ value }) => value);
      assert.deepEqual(new Set(values), new Set([7]));
    } finally {
      removeWorkload('prepared');
    }
  });

  it('spends only one recovery timeout on a real cluster that does not recover', async () => {
    const { spec, history, endedNs } = await onFakeCluster({ rate: 5 }, () => undefined);
    const rules = stalls({ spec, history }).map(({ rule }) => rule);
    assert.deepEqual(rules, ['healed-cluster-serves']);
    // The liveness probes would wait at least 8 s more.
    assert.ok(endedNs < 6e9, `${endedNs} ns`);
  });

  describe('on a real cluster that refuses the first writes', () => {
    const refusing = (untilNs: number) => (call, nowNs: number) =>
      call.f === 'read' || nowNs > untilNs
        ? { kind: 'ok', result: null }
        : { kind: 'fail', error: 'busy' };
    async function workloadOf(request, untilNs: number) {
      const { history } = await onFakeCluster(request, refusing(untilNs));
      const heal = history.findIndex(({ value }) => value === 'heal');
      return { seconds: history[heal].time / 1e9, valid: summarize(history.slice(0, heal)).valid };
    }

    it('extends the workload until a write succeeds', async () => {
      const { seconds, valid } = await workloadOf({ rate: 8, recoveryTimeoutMs: 9000 }, 1.5e9);
      assert.ok(seconds > 1.5 && seconds < 3, `${seconds} s`);
      assert.equal(valid, true);
    });

    it('keeps the operations of the extension in a repro', async () => {
      const request = { rate: 8, recoveryTimeoutMs: 9000 };
      const { spec, history } = await onFakeCluster(request, refusing(1.5e9));
      const { time, operations } = scripted({ spec, outcome: { history } });
      assert.ok(operations.some(({ f, at }) => f === 'write' && at > 1500));
      assert.ok(operations.every(({ at }) => at < 1000 * time));
    });

    it('does not extend it if nothing has succeeded', async () => {
      const { history } = await onFakeCluster({ rate: 5 }, () => ({ kind: 'fail', error: 'busy' }));
      assert.ok(history.find(({ value }) => value === 'heal').time < 1.2e9);
    });

    it('does not extend a script', async () => {
      const read = { at: 0, thread: 0, f: 'read', key: 0 };
      const writes = [100, 2000].map((at) => ({ ...read, at, f: 'write', value: at }));
      const { history } = await onFakeCluster({}, refusing(1.5e9), [read, ...writes]);
      const sent = writes.map(({ at }) => history.some(({ value }) => value === at));
      assert.deepEqual(sent, [true, false]);
    });

    it('does not extend it after many attempts', async () => {
      const { seconds, valid } = await workloadOf({ rate: 100 }, 1.5e9);
      assert.ok(seconds < 1.2, `${seconds} s`);
      assert.equal(valid, 'unknown');
    });

    it('extends it by one recovery timeout at most', async () => {
      const { seconds, valid } = await workloadOf({ rate: 8, recoveryTimeoutMs: 500 }, 9e9);
      assert.ok(seconds > 1.4 && seconds < 2, `${seconds} s`);
      assert.equal(valid, 'unknown');
    });
  });
});
