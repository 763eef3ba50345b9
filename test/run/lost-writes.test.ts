/**
 * Distinguishes lost writes from stale reads, in virtual-time runs against a model of a primary
 * with asynchronous replicas.
 */

import assert from 'node:assert/strict';
import { createKv } from '#packages/core/kv/kv';
import { RunControl } from '#src/run/execute/control';
import { perform } from '#src/run/execute/perform';
import { workloadOf } from '#src/run/folder/recorded';
import { memoryRecorder } from '#src/run/interpreter/recorder';
import { buildSpec } from '#src/run/spec/build-spec';
import { VirtualTimeline } from './virtual-timeline.ts';

const isQuery = (call) =>
  call.f.startsWith('read') || (call.f === 'txn' && call.steps.every(([f]) => f === 'r'));

/**
 * Writes go to one log. A node reads the entries that `sees(node, entry, nowMs)` accepts;
 * `fails(call, nowMs)` refuses a request. Writes after `silentFromMs` are indeterminate. Keys
 * retire quickly, so most of them are not among those that every client reads at the end.
 */
async function run(
  request,
  sees = (_node, _entry, _nowMs) => true,
  fails = (_call, _nowMs) => false,
  silentFromMs = Infinity,
) {
  const size = request.workload.includes('-re') || request.workload === 'list-append';
  const workloadOptions =
    request.workloadOptions ??
    (size ? { writesPerKey: 3 } : { operationsPerKey: 6, activeKeys: 2 });
  const small = { system: 'raft', nodes: 2, clients: 4, rate: 30, time: 3, workloadOptions };
  const spec = buildSpec({ ...small, ...request }, 5);
  const timeline = new VirtualTimeline();
  const nowMs = () => timeline.nowNs() / 1e6;
  const log = [];
  const stateOf = (node) => {
    const store = createKv();
    for (const entry of log) if (sees(node, entry, nowMs())) store.apply(entry.call);
    return store;
  };
  const respond = (node, call) => {
    if (fails(call, nowMs())) return { kind: 'fail', error: 'unavailable' };
    const { result } = call.f.startsWith('read')
      ? stateOf(node).query(call)
      : stateOf(isQuery(call) ? node : 'n1').apply(call);
    if (isQuery(call)) return { kind: 'ok', result };
    log.push({ call, atMs: nowMs() });
    return nowMs() > silentFromMs ? { kind: 'unknown', error: 'timeout' } : { kind: 'ok', result };
  };
  const connect = (node) => ({
    call: (call) =>
      new Promise((resolve) => {
        timeline.at(timeline.nowNs() + 1e6, () => resolve(respond(node, call)));
      }),
    close() {},
  });
  const world = { nodes: ['n1', 'n2'], leaders: async () => [], disks: {}, links: {} };
  const recorder = memoryRecorder();
  const workload = workloadOf({ spec });
  await timeline.runUntil(
    perform({
      spec,
      workload,
      stage: { system: { world, connect }, timeline, clock: timeline, liveness: {} },
      recorder,
      control: new RunControl(),
    }),
  );
  const history = recorder.operations;
  const results = {};
  for (const checker of workload.checkers) {
    results[checker.name] = await checker.check({ history, timeLimitMs: 60_000 });
  }
  return { history, results, lost: results['lost-writes'], endMs: nowMs() };
}

/**
 * A crash at 3 s drops what was acknowledged from 0.5 to 1.5 s: writes to keys that retired long
 * before the end.
 */
const crash = (_node, { atMs }, nowMs) => nowMs < 3000 || atMs < 500 || atMs > 1500;

const keysIn = ({ key, value }) => (key === undefined ? value.map((step) => step[1]) : [key]);

describe('final reads', () => {
  for (const workload of ['register', 'list-append', 'rw-register', 'set-full']) {
    it(`${workload}: every key is read on every node, and a correct system passes without waiting`, async () => {
      const { history, results, endMs } = await run({ workload });
      const final = history.findIndex(({ value }) => value === 'final');
      const invoked = (ops) => ops.filter(({ type }) => type === 'invoke');
      const keys = new Set(invoked(history.slice(0, final)).flatMap(keysIn));
      assert.ok(keys.size > 10);
      for (const node of ['n1', 'n2']) {
        const read = invoked(history.slice(final)).filter((op) => op.node === node);
        assert.deepEqual([...keys.difference(new Set(read.flatMap(keysIn)))], [], node);
      }
      for (const [name, { valid }] of Object.entries(results)) assert.equal(valid, true, name);
      assert.ok(results['lost-writes'].checked > 20);
      assert.ok(endMs < 3500, `${endMs}`);
    });
  }

  it('waits for a lagging replica of a weak set, although it lacks only indeterminate adds', async () => {
    const lags = (node, { atMs }, nowMs) => node === 'n1' || atMs <= 2000 || nowMs > 5000;
    const request = { workload: 'set-full', consistencyModels: ['read-uncommitted'] };
    const { results, endMs } = await run(request, lags, undefined, 2000);
    for (const [name, { valid }] of Object.entries(results)) assert.equal(valid, true, name);
    assert.ok(results['set-full'].recovered > 0 && endMs > 5000);
  });

  it('retries a failed final read', async () => {
    let failures = 0;
    const fails = ({ key }, nowMs) => nowMs > 3000 && key === 'k1' && ++failures <= 5;
    const { lost } = await run({ workload: 'register' }, undefined, fails);
    assert.equal(lost.valid, true);
    assert.ok(failures > 5);
  });

  it('is inconclusive if a written key cannot be read', async () => {
    const fails = ({ key }, nowMs) => nowMs > 3000 && key === 'k1';
    const { lost } = await run({ workload: 'register' }, undefined, fails);
    assert.equal(lost.valid, 'unknown');
    assert.match(lost.reason, /^1 of \d+ written keys could not be read at the end, such as k1/);
  });
});

describe('lost writes', () => {
  for (const [workload, model] of [
    ['list-append', 'strict-serializable'],
    ['list-append', 'serializable'],
    ['list-append', 'read-uncommitted'],
    ['rw-register', 'snapshot-isolation'],
    ['register', 'linearizable'],
    ['register', 'sequential'],
    ['register', 'causal'],
    ['set-full', 'sequential'],
  ]) {
    it(`${workload} at ${model}: a lost write is named, with the write and one read as its witness`, async () => {
      const { lost } = await run({ workload, consistencyModels: [model] }, crash);
      assert.equal(lost.valid, false);
      assert.match(lost.reason, /^\d+ of \d+ acknowledged writes were lost$/);
      for (const { name, operations, lostBetweenMs } of lost.anomalies) {
        assert.equal(name, 'lost-write');
        assert.ok(operations.length <= 6, `${operations.length}`);
        const [acknowledgedMs, missedMs] = lostBetweenMs;
        assert.ok(acknowledgedMs >= 500 && acknowledgedMs <= 1500 && missedMs >= 3000);
      }
    });
  }

  it('long-fork, whose checker allows any stale read, names lost writes too', async () => {
    const request = { workload: 'long-fork', workloadOptions: {} };
    assert.equal((await run(request)).lost.valid, true);
    assert.equal((await run(request, crash)).lost.anomalies[0].name, 'lost-write');
  });

  it('are the only anomaly if the model allows stale final reads', async () => {
    const tail = (_node, { atMs }, nowMs) => nowMs < 3000 || atMs < 2500;
    const request = { workload: 'list-append', consistencyModels: ['serializable'] };
    const { results } = await run(request, tail);
    assert.equal(results['list-append'].valid, true);
    assert.equal(results['lost-writes'].valid, false);
  });

  const lagging =
    (lagMs) =>
    (node, { atMs }, nowMs) =>
      node === 'n1' || atMs + lagMs < nowMs;

  for (const [workload, model] of [
    ['list-append', 'serializable'],
    ['set-full', 'read-committed'],
  ]) {
    it(`${workload} at ${model}: a replica that is 5 s behind has lost nothing`, async () => {
      const { results, endMs } = await run({ workload, consistencyModels: [model] }, lagging(5000));
      for (const [name, { valid }] of Object.entries(results)) assert.equal(valid, true, name);
      assert.ok(endMs > 7000 && endMs < 12_000, `${endMs}`);
    });
  }

  it('set-full at causal: a replica may lag, but not behind what its client added or read', async () => {
    const request = { workload: 'set-full', consistencyModels: ['causal'] };
    const behind = await run(request, lagging(5000));
    assert.equal(behind.lost.valid, true);
    assert.deepEqual(Object.keys(behind.results['sessions'].anomalyCounts), ['read-your-writes']);
    const { results } = await run(request);
    assert.equal(results['sessions'].valid, true);
  });

  it('does not call a stale read lost under a strict model either', async () => {
    const { results, lost } = await run({ workload: 'list-append' }, lagging(400));
    assert.equal(results['list-append'].valid, false);
    assert.equal(lost.valid, true);
  });

  it('is inconclusive about a replica that never catches up', async () => {
    const stuck = (node, { atMs }) => node === 'n1' || atMs < 1000;
    const { lost } = await run({ workload: 'list-append', consistencyModels: ['SI'] }, stuck);
    assert.equal(lost.valid, 'unknown');
    assert.match(lost.reason, /missing on n2, which did not catch up with n1 in time/);
  });

  it('blames a node that has later writes but not an earlier one', async () => {
    const hole = (node, entry, nowMs) => node === 'n1' || crash(node, entry, nowMs);
    const { lost } = await run({ workload: 'set-full', consistencyModels: ['causal'] }, hole);
    assert.equal(lost.valid, false);
    assert.match(lost.anomalies[0].explanation, /missing on n2 and present on n1/);
  });

  it('a log that may be stale: polls may lag, but a message that never returns is lost', async () => {
    const request = { workload: 'log', consistencyModels: ['sequential'] };
    assert.equal((await run({ workload: 'log' }, lagging(400))).results['log'].valid, false);
    assert.equal((await run(request, lagging(5000))).results['log'].valid, true);
    const { anomalyCounts, lost } = (await run(request, crash)).results['log'];
    assert.ok(lost > 5 && anomalyCounts['lost-write'] === lost, JSON.stringify(anomalyCounts));
  });

  it('a counter that may be stale: reads may lag, but must eventually count every add', async () => {
    const workloadOptions = { operationsPerKey: 6, mayBeStale: true };
    const verdict = async (sees) =>
      (await run({ workload: 'counter', workloadOptions }, sees)).results['counter-bounds'].valid;
    assert.equal(await verdict(lagging(2000)), true);
    assert.equal(await verdict(crash), false);
  });

  it('bank at snapshot isolation: balances may lag, but must eventually reflect every transfer', async () => {
    const request = { workload: 'bank', workloadOptions: {}, consistencyModels: ['SI'] };
    assert.equal((await run(request, lagging(2000))).results.bank.valid, true);
    assert.equal((await run(request, crash)).results.bank.valid, false);
    const strict = { ...request, consistencyModels: undefined };
    assert.equal((await run(strict, lagging(2000))).results.bank.valid, false);
  });
});

describe('a run under eventual consistency', () => {
  const request = {
    workload: 'register',
    workloadOptions: { cas: false },
    consistencyModels: ['eventual'],
  };

  it('passes a replica that lags by seconds', async () => {
    const { results, endMs } = await run(
      request,
      (node, { atMs }, nowMs) => node === 'n1' || nowMs > atMs + 4000,
    );
    assert.partialDeepStrictEqual(results.eventual, { valid: true, nodes: 2 });
    assert.ok(endMs > 6000 && endMs < 12_000, `${endMs}`);
  });

  it('catches writes that are lost long before the end', async () => {
    const { results } = await run(
      request,
      (_node, { atMs }, nowMs) => nowMs < 900 || atMs < 500 || atMs > 900,
    );
    assert.deepEqual(Object.keys(results.eventual.anomalyCounts), ['lost-write']);
  });

  it('catches a replica that never catches up', async () => {
    const { results } = await run(request, (node, { atMs }) => node === 'n1' || atMs < 2000);
    assert.deepEqual(Object.keys(results.eventual.anomalyCounts), ['divergent-replicas']);
  });
});
