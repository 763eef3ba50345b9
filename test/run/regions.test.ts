import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { drawBuiltinTest } from '#src/batch/hunt/builtin/draw';
import { attemptsIn } from '#src/batch/measured-run';
import { buildSpec, runTest } from '#src/index';
import { readTest } from '#src/run/folder/folder';
import { runInMemory } from '#src/run/run-in-memory';
import { bypassesProxies } from '#src/run/spec/network-of';
import { nodesOfClients } from '#src/run/spec/placement';
import { readRegions } from '#src/run/spec/region-file';

const regions = readRegions('examples/regions/three-continents.yaml');
const leaderInUs = { at: 2000, for: 1000, fault: { kind: 'transfer' }, target: 'us:one' };
const specOf = (request) =>
  buildSpec(
    {
      system: 'raft',
      world: 'sim',
      nodes: 3,
      rate: 10,
      time: 30,
      regions,
      workloadOptions: { cas: false, dedicatedReaders: false },
      ...request,
    },
    1,
  );
const assertNear = (actual, expected) =>
  assert.ok(actual >= expected && actual <= 1.1 * expected, `${actual} ms instead of ${expected}`);

describe('regions', () => {
  let store = '';
  before(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-regions-'));
  });
  after(() => rmSync(store, { recursive: true }));

  it("predict Raft's write latency, also for clients in a region without nodes", async () => {
    const placed = {
      ...regions,
      clients: [...regions.nodes, 'africa'],
      rttMs: { ...regions.rttMs, africa: { us: 190, eu: 120, asia: 250 } },
    };
    const { results, folder } = await runTest(specOf({ regions: placed, schedule: [leaderInUs] }), {
      store,
    });
    for (const [region, ms] of Object.entries({ us: 80, eu: 160, asia: 230, africa: 280 })) {
      assertNear(results.latencyByRegion[region].write.p50, ms);
    }
    assert.deepEqual(readTest(folder).spec.regions, placed);
    assert.equal(results.resources.total.cpuMsPerOp, null);
    assert.equal(
      results.resources.busiest.peerBytesPerOp,
      results.resources.nodes.n1.peerBytesPerOp,
    );
  });

  it('add to a latency fault, and outlast it', async () => {
    const slow = {
      at: 10_000,
      for: 10_000,
      fault: { kind: 'slow-link', latencyMs: 20, jitterMs: 0 },
      target: 'us:all',
    };
    const spec = specOf({ regions: { ...regions, clients: ['us'] }, schedule: [leaderInUs, slow] });
    const { verdict, ...run } = await runInMemory(spec);
    assert.equal(verdict.kind, 'passed');
    const writes = [...attemptsIn(run.history, spec)].filter(({ invoke }) => invoke.f === 'write');
    for (const [second, ms] of [
      [5, 80],
      [12, 120],
      [22, 80],
    ]) {
      const later = writes.filter(({ invoke }) => invoke.time > second * 1e9).slice(0, 10);
      assertNear(
        Math.min(...later.map(({ invoke, completion }) => (completion.time - invoke.time) / 1e6)),
        ms,
      );
    }
  });

  it('are targets of faults, at any cluster size', async () => {
    const faults = [
      { at: 5000, for: 1000, fault: { kind: 'pause' }, target: 'eu:followers' },
      { at: 8000, for: 1000, fault: { kind: 'partition' }, target: 'us:all' },
    ];
    const run = await runInMemory(
      specOf({ nodes: 7, time: 10, schedule: [leaderInUs, ...faults] }),
    );
    assert.deepEqual(
      run.faults.slice(1).map(({ resolved }) => resolved.join()),
      ['n2,n5', 'n1,n4,n7'],
    );
    assert.throws(
      () => specOf({ schedule: [{ ...faults[0], target: 'mars:all' }] }),
      /no group or region "mars"; allowed: us, eu, asia/,
    );
  });

  it('spread clients over their nearest nodes', () => {
    const spec = specOf({ nodes: 5, clients: 5, regions: { ...regions, clients: ['eu', 'us'] } });
    assert.deepEqual(nodesOfClients(spec, ['n1', 'n2', 'n3', 'n4', 'n5']), [
      'n2',
      'n1',
      'n5',
      'n4',
      'n2',
    ]);
  });

  it('do not show convergence of nodes that no client reads', async () => {
    const request = {
      regions: { ...regions, clients: ['us'] },
      consistencyModels: ['eventual'],
      time: 5,
    };
    const { results } = await runTest(specOf(request), { store });
    assert.match(results.reasons.join(), /only 1 of 3 nodes have a client/);
  });

  it('keep a closed loop behind the proxies', () => {
    assert.equal(bypassesProxies(specOf({ world: 'real', closedLoop: true })), false);
  });

  it('scale the timeouts of clients and hunts, and refuse those that cannot be met', async () => {
    const far = { nodes: ['a'], rttMs: { a: { a: 600 } } };
    assert.throws(() => specOf({ regions: far }), /election timeout of raft, 300 ms/);
    assert.throws(() => specOf({ opTimeoutMs: 300 }), /operation timeout, 300 ms/);
    const written = specOf({ regions: far, systemOptions: { electionTimeoutMs: 3000 } });
    for (const spec of [written, drawBuiltinTest({ system: 'raft', regions: far, nodes: 3 }, 1)]) {
      assert.deepEqual(spec.regions, far);
      assert.equal((await runInMemory(spec)).verdict.kind, 'passed');
    }
  });

  it('are read from YAML and JSON with byte order marks and CRLF', () => {
    const file = join(store, 'regions');
    const yaml =
      '# Zürich\r\nnodes: [us, eu, asia]\r\nrttMs:\r\n  us: {eu: 80, asia: 150}\r\n  eu:\r\n    asia: 200';
    for (const text of [yaml, JSON.stringify(regions, null, '\t')]) {
      writeFileSync(file, `\ufeff${text}`);
      assert.deepEqual(readRegions(file), regions);
    }
  });

  it('are refused with the cause', () => {
    for (const [text, message] of [
      ['{nodes: [a, b], rttMs: {}}', /lacks the round-trip time between a and b/],
      ['{nodes: [constructor, name], rttMs: {}}', /lacks/],
      ['{nodes: [a], clients: [b], rttMs: {}}', /lacks/],
      ['{nodes: [a, b], rttMs: {a: {b: 1}, b: {a: 2}}}', /two round-trip times/],
      ['{nodes: [a, b], rttMs: {a: {b: 80ms}}}', /rttMs\.a\.b: .*expected number.*"80ms"/],
      ['{nodes: [a, b], rttMs: {a: {b: -1}}}', /rttMs\.a\.b/],
      ['{nodes: [US East], rttMs: {}}', /"US East" must have/],
      ['{nodes: [], rtt: {}}', /"rtt"/],
      ['missing.yaml', /no such file/],
    ]) {
      assert.throws(() => readRegions(text), { name: 'BadInput', message });
    }
  });
});
