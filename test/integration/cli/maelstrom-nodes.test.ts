/** The examples pass, and buggy nodes fail. */

import assert from 'node:assert/strict';
import { useWarmWorker } from '#test/support/warm-worker';
import { anomaliesIn, broken, example, runNodes } from '../../maelstrom/support.ts';

const partitioned = { time: 5, rate: 100, nemesis: ['partition'] } as const;

const simulate = (request) => runNodes({ ...request, world: 'sim' });

async function assertFinds(anomaly: RegExp, request) {
  const results = await simulate(request);
  assert.ok(
    anomaliesIn(results).some((name) => anomaly.test(name)),
    `no ${anomaly}: ${results.reasons.join('; ')}`,
  );
  assert.equal(results.exitCode, 1);
  return results;
}

describe('simulated Maelstrom nodes', () => {
  useWarmWorker();

  it('echo', async () => {
    const right = await simulate({ bin: example('echo'), workload: 'echo', nodes: 1, rate: 100 });
    assert.deepEqual(right.reasons, []);
    const wrong = await assertFinds(/^wrong-echo$/, {
      bin: broken('wrong-echo'),
      workload: 'echo',
      nodes: 1,
      rate: 100,
    });
    assert.match(
      wrong.checkers['answers']?.anomalies?.[0]?.explanation ?? '',
      /\{"type":"echo_ok".*expected: \{"type": "echo_ok", "echo": what was sent\}/,
    );
  });

  it('unique-ids', async () => {
    const options = { workload: 'unique-ids', nodes: 3, workloadOptions: { availability: 1 } };
    const right = await simulate({ ...partitioned, ...options, bin: example('unique-ids') });
    assert.deepEqual(right.reasons, []);
    await assertFinds(/^duplicate-id$/, { ...options, bin: broken('duplicate-ids') });
  });

  it('broadcast', async () => {
    const options = { workload: 'broadcast', nodes: 5, workloadOptions: { rest: 2.5 } };
    const right = await simulate({ ...partitioned, ...options, bin: example('broadcast') });
    assert.deepEqual(right.reasons, []);
    assert.ok(Number(right.checkers['net']?.['dropped']) > 0);
    // Gossip would find a way around a partial partition.
    const fault = { kind: 'partition', shape: 'isolate', style: 'drop' };
    const schedule = [{ at: 2000, for: 1500, fault, target: 'one' }];
    const lossy = { time: 5, rate: 100, schedule, bin: broken('lossy-broadcast') };
    const wrong = await simulate({ ...lossy, ...options });
    assert.equal(wrong.exitCode, 1, wrong.reasons.join('; '));
    assert.ok(anomaliesIn(wrong).includes('missing'));
  });

  it('g-set', async () => {
    const options = { workload: 'g-set', nodes: 3, rate: 50, workloadOptions: { rest: 1 } };
    const right = await simulate({ ...options, bin: example('g-set') });
    assert.deepEqual(right.reasons, []);
    await assertFinds(/^missing$/, { ...options, bin: broken('lonely-set') });
  });

  it('counters', async () => {
    const options = { nodes: 3, rate: 100, workloadOptions: { rest: 0.5 } };
    for (const workload of ['g-counter', 'pn-counter']) {
      const right = await simulate({ ...options, workload, bin: example('counter') });
      assert.deepEqual(right.reasons, []);
    }
    const bin = broken('stale-counter');
    // With more nodes, each node's last observed value is staler.
    const many = { ...options, nodes: 10, clients: 10, rate: 200 };
    await assertFinds(/^wrong-sum$/, { ...many, workload: 'g-counter', bin });
  });

  it('lin-kv', async () => {
    const options = { workload: 'lin-kv', nodes: 3, clients: 6, rate: 200, bin: example('lin-kv') };
    assert.deepEqual((await simulate(options)).reasons, []);
    await assertFinds(/^nonlinearizable$/, { ...options, args: ['seq-kv'] });
  });

  it('txn-list-append', async () => {
    const bin = example('list-append');
    const options = { workload: 'txn-list-append', nodes: 3, rate: 50, bin };
    assert.deepEqual((await simulate(options)).reasons, []);
    // Only read-only transactions can be stale, so generate many.
    const workloadOptions = { stepsMax: 1, activeKeys: 1 };
    const wrong = await assertFinds(/^G/, { ...options, workloadOptions, args: ['seq-kv'] });
    assert.equal(wrong.checkers['list-append']?.valid, false);
  });

  it('txn-rw-register', async () => {
    const options = { workload: 'txn-rw-register', nodes: 2, clients: 4 };
    const workloadOptions = { consistencyModels: ['read-committed'], availability: 1 };
    const bin = example('transactions');
    const right = await simulate({ ...partitioned, ...options, workloadOptions, bin });
    assert.deepEqual(right.reasons, []);
    assert.ok(Number(right.checkers['net']?.['dropped']) > 0);
    const dirty = { ...options, nodes: 1, rate: 200, bin: broken('dirty-transactions') };
    await assertFinds(/^G1a$/, {
      ...dirty,
      workloadOptions: { ...workloadOptions, availability: 0 },
    });
  });

  it('kafka', async () => {
    const options = { workload: 'kafka', clients: 4, rate: 300, workloadOptions: { rest: 0.5 } };
    const right = await simulate({ ...options, nodes: 2, bin: example('kafka') });
    assert.deepEqual(right.reasons, []);
  });
});
