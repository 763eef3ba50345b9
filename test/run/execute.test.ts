/** The start and the end of a test, in virtual time. */

import assert from 'node:assert/strict';
import { stalls } from '#src/run/analyze/rule-findings';
import { RunControl } from '#src/run/execute/control';
import { execute } from '#src/run/execute/execute';
import { simulate } from '#src/run/execute/simulate';
import { buildSpec } from '#src/run/spec/build-spec';
import { addWorkload, removeWorkload, workloads } from '#workloads/index';
import { VirtualTimeline } from './virtual-timeline.ts';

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
    const request = {
      system: 'raft',
      nodes: 1,
      clients: 1,
      rate: 5,
      time: 1,
      recoveryTimeoutMs: 2000,
    };
    const spec = buildSpec(request, 1);
    const timeline = new VirtualTimeline();
    const call = (_call, timeoutMs: number) =>
      new Promise((resolve) => {
        const timedOut = () => resolve({ kind: 'info', error: 'timeout' });
        timeline.at(timeline.nowNs() + timeoutMs * 1e6, timedOut);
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
    const rules = stalls({ spec, history }).map(({ rule }) => rule);
    assert.deepEqual(rules, ['healed-cluster-serves']);
    // The liveness probes would wait at least 8 s more.
    assert.ok(timeline.nowNs() < 6e9, `${timeline.nowNs()} ns`);
  });
});
