/** Tests of Go simulation that need no Go toolchain. */

import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { stallMarker } from '#packages/core/stall-marks';
import { huntSummary } from '#reports/hunt/console';
import { goSourceOf } from '#src/adapter/go/source';
import { checkedSystem } from '#src/adapter/problems';
import { noCounts } from '#src/batch/formats/hunt-result';
import { pinnedSpec } from '#src/batch/hunt/repro/repro';
import { stallSitesIn } from '#src/batch/hunt/repro/stall-sites';
import { shrink } from '#src/batch/hunt/shrink/shrink';
import { drawTest } from '#src/batch/hunt/strategies';
import { logsInMemory } from '#src/run/folder/node-logs';
import { Memory } from '#src/sim/runtime/go/memory';
import { standardOverlay } from '#src/sim/runtime/go/overlay/standard-library';
import { GoScheduler } from '#src/sim/runtime/go/scheduler';
import { crashIn } from '#src/sim/runtime/go/traces';

describe('Go servers', () => {
  const adapter = (go) => checkedSystem({ name: 'kv', go, command() {}, connect() {} }, 'kv.ts');

  it('are specified by a path relative to the adapter, or by an overridable module version', () => {
    const local = goSourceOf(adapter({ package: './cmd/kv', shims: 'shims' }), {}, 'a/kv.ts');
    assert.deepEqual([local.package, local.shims], [resolve('a/cmd/kv'), resolve('a/shims')]);
    const versions = [undefined, '3.5.0', 'v3.5.0', 'main', '1a2b3c4'].map(
      (serverVersion) => goSourceOf(adapter('example.com/kv@v1.0.0'), { serverVersion }).version,
    );
    assert.deepEqual(versions, ['v1.0.0', 'v3.5.0', 'v3.5.0', 'main', '1a2b3c4']);
    for (const go of ['cmd/kv', '-toolexec=x@v1', 'example.com/kv@', 3]) {
      assert.throws(() => adapter(go), /go is .*; allowed: a directory such as/s);
    }
    assert.throws(() => adapter({ tags: [] }), /go\.package is missing/);
  });

  it('are rejected for an unsupported Go release, or if the overlay does not apply', () => {
    for (const version of ['go1.25.3', 'go1.260', 'devel go1.28-abc']) {
      assert.throws(() => standardOverlay(version, () => ''), {
        message: new RegExp(`with ${version}: this release.*\nnext: install Go 1.26 or 1.27`),
      });
    }
    assert.throws(() => standardOverlay('go1.26.1', () => ''), /its file \S+ does not contain/);
  });

  it('have a crash attributed to their own code, not to the runtime or a logger', () => {
    const trace = [
      'panic: lost entry\n\ngoroutine 7 [running]:',
      'panic({0x1, 0x2})\n\truntime/panic.go:860 +0x2',
      'go.uber.org/zap.(*Logger).Panic(0x1)\n\tgo.uber.org/zap@v1.17.0/logger.go:227 +0x8',
      'example.com/kv/raft.(*log).commit(...)\n\texample.com/kv@v1.0.0/raft/log.go:12',
    ].join('\n');
    assert.equal(
      crashIn(trace),
      'panic: lost entry at example.com/kv/raft.(*log).commit (example.com/kv@v1.0.0/raft/log.go:12)',
    );
    assert.equal(crashIn('panic: only a line of the log\n'), undefined);
  });

  it('are hunted with the sizes, options and faults of their adapter, regardless of host support', () => {
    const tests = Array.from({ length: 40 }, (_, seed) => drawTest({ system: 'etcd' }, seed));
    const entries = tests.flatMap(({ schedule }) => schedule);
    assert.deepEqual(new Set(tests.map(({ nodes }) => nodes)), new Set([1, 3, 5]));
    assert.equal(new Set(tests.map((one) => one.systemOptions['snapshotCount'])).size, 3);
    for (const kind of ['power-loss', 'disk', 'maintenance']) {
      assert.ok(
        entries.some(({ fault }) => fault.kind === kind),
        kind,
      );
    }
    assert.ok(tests.every((one) => one.world === 'sim' && !one.closedLoop && one.rate <= 200));
    const unsafe = { system: 'nats', systemOptions: { syncInterval: '2m' } };
    const kinds = tests.flatMap(({ seed }) => drawTest(unsafe, seed).schedule);
    assert.ok(kinds.every(({ fault }) => fault.kind !== 'power-loss'));
  });

  it('stall only until the faults end', () => {
    const goroutines = { yields: 0, stalls: 0.5 };
    const simulation = { environment: { goroutines }, stallsUntilNs: 10 };
    const memory = new Memory();
    memory.attach({ buffer: new ArrayBuffer(64) });
    const stallShareAt = (ns: number): number => {
      const scheduler = new GoScheduler(
        { simulation, machine: { sinceBootNs: () => ns }, nowNs: () => ns, bits: () => 0 },
        memory,
      );
      scheduler.attach(0);
      scheduler.beforeTurn();
      return memory.get32(32) / 2 ** 32;
    };
    assert.deepEqual([9, 10].map(stallShareAt), [0.5, 0]);
  });

  it('get yields and stalls in a hunt, and the simulated release in a real replay', () => {
    const tests = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => drawTest({ system: 'etcd' }, seed));
    for (const rate of ['yields', 'stalls']) {
      assert.ok(new Set(tests.map(({ sim }) => sim.goroutines[rate])).size > 1);
    }
    const build = { hash: '', toolchain: '', version: 'v3.6.18' };
    assert.equal(pinnedSpec({ spec: tests[0], build }).systemOptions.serverVersion, 'v3.6.18');
  });
});

describe('a failure that needs a goroutine to stall at one site', () => {
  const site = 0.3001;
  const operations = [1, 2, 3].map((at) => ({ at, thread: 0, f: 'read' }));
  const goroutines = { yields: 0.2, stalls: 0.01, stallMs: { min: 0, mean: 10 } };
  const test = { seed: 1, time: 0.1, nodes: 1, clients: 1, schedule: [], operations };
  const shrunk = async (fails) => {
    const options = { fails: async (one) => fails(one), budgetMs: 1e6, nowMs: () => 0, seeds: 1 };
    return (await shrink({ ...test, workloadOptions: {}, sim: { goroutines } }, options)).test.sim
      .goroutines;
  };

  it('is shrunk to that site, although only some seeds reproduce it', async () => {
    const { sites, yields, stalls } = await shrunk(({ seed, sim }) => {
      const { stalls, sites: { from, to } = { from: 0, to: 1 } } = sim.goroutines;
      const isLucky = (seed + Math.log2(to - from)) % 3 === 0;
      return stalls > 0 && from <= site && site < to && (to - from === 1 || isLucky);
    });
    assert.ok(sites.from <= site && site < sites.to && sites.to - sites.from === 1 / 4096);
    assert.ok(yields === 0 && stalls > 0);
  });

  it('is shrunk to a source line that only a smaller workload isolates', async () => {
    const fails = async ({ operations, sim }) => {
      const { stalls, lines: { from, to } = { from: 0, to: 0 } } = sim.goroutines;
      return stalls > 0 && from <= site && site < to && (to - from > 0.1 || operations.length < 3);
    };
    const sim = { goroutines: { ...goroutines, lines: { from: 0.25, to: 0.5 } } };
    const options = { fails, budgetMs: 1e6, nowMs: () => 0, seeds: 1 };
    const { test: best } = await shrink({ ...test, workloadOptions: {}, sim }, options);
    const { from, to } = best.sim.goroutines.lines;
    assert.ok(from <= site && site < to && to - from < 1e-5);
  });

  it('names no site if it needs none', async () => {
    const { stalls } = await shrunk(({ seed, sim }) => seed > 1 || sim.goroutines.stalls > 0);
    assert.equal(stalls, 0);
  });

  it('is reported with the frames of the program, once for all nodes', async () => {
    const line = `${stallMarker} sync.(*Mutex).Lock sync/mutex.go:45 a.org/kv.(*S).put a.org/kv/s.go:7 main.main kv/main.go:3`;
    const logs = logsInMemory(new Map(['n1', 'n2'].map((node) => [node, `started\n${line}\n`])));
    assert.deepEqual(await stallSitesIn(logs.values()), [
      'kv.(*S).put (a.org/kv/s.go:7) ← main.main (kv/main.go:3)',
    ]);
  });

  it('is named in the summary of the hunt', () => {
    const failure = { seed: 1, by: 'checker', invariant: 'replicas', explanation: '', repro: '' };
    const failures = [{ ...failure, stallSites: 'kv.put (s.go:7)' }];
    const summary = huntSummary({
      ...noCounts,
      seconds: 1,
      seedsPerSecond: 1,
      neverReached: [],
      failures,
    });
    assert.ok(summary.includes('  the scheduler stalls at kv.put (s.go:7)'));
  });
});
