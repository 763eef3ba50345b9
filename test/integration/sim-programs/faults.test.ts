/** Each fault takes effect on a simulated program, as the program itself observes it. */

import assert from 'node:assert/strict';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { measure } from '#src/batch/sweep/measure';
import { readReport } from '#src/run/analyze/render';
import { runProgram, runProgramTwice } from '#src/run/programs/run-program';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { temporaryStore } from '../../batch/agreement.ts';
import { probeFile, probeTest } from './support.ts';

async function observe(fault: object, mode?: string) {
  const run = await runProgram({
    spec: await probeTest(fault, mode),
    stopsAtCrash: false,
    logsEvents: true,
  });
  assert.deepEqual(
    run.faults.map(({ outcome }) => outcome.kind),
    ['installed'],
  );
  /** What a node logged in this period, in ms. */
  const log = (node: string, fromMs: number, toMs: number, start = '') =>
    run.events
      .filter((event) => event.node === node && event.kind === 'stdout')
      .filter(
        ({ timeNs, text }) =>
          timeNs >= fromMs * 1e6 && timeNs < toMs * 1e6 && text.startsWith(start),
      )
      .map(({ text }) => text.trim());
  const completed = (fromMs: number, toMs: number) =>
    run.history.filter(
      ({ type, process, time }) =>
        type === 'ok' && process !== 'nemesis' && time >= fromMs * 1e6 && time < toMs * 1e6,
    );
  return { ...run, log, completed };
}

const clocksOf = (ticks: string[]) => ticks.map((tick) => tick.split(' ').slice(1, 3).map(Number));

describe('faults of simulated programs', () => {
  useWarmWorker();
  it('hold: bytes wait, and arrive together on heal', async () => {
    const { log } = await observe({ kind: 'partition', shape: 'isolate', style: 'hold' });
    assert.deepEqual(log('n1', 1010, 2000, 'received'), []);
    assert.equal(log('n2', 1010, 2000, 'received 200 from n3').length, 10);
    assert.match(log('n1', 2000, 2020, 'received').join(), /received (1\d\d\d|2\d\d\d) from n2/);
    assert.deepEqual(log('n1', 0, 3000, 'error'), []);
  });

  it('holds one connection, while the others pass', async () => {
    const { log } = await observe({ kind: 'partition', direction: 'out', connections: 'one' });
    const counts = ['n2', 'n3'].map((node) => log(node, 1010, 2000, 'received 200 from n1').length);
    assert.deepEqual(counts.toSorted(), [0, 10]);
    const late = log(counts[0] === 0 ? 'n2' : 'n3', 2000, 2020, 'received');
    assert.match(late.join(), /received \d{4} from n1/);
  });

  for (const fault of [
    { kind: 'kill' },
    { kind: 'reset', direction: 'out' },
    { kind: 'reset', direction: 'both' },
  ])
    it(`delivers held data after that of the next connection, despite ${JSON.stringify(fault)}`, async () => {
      const spec = await probeTest({
        kind: 'partition',
        direction: 'out',
        connections: 'established',
      });
      const closing = { at: 1500, for: 50, target: 'n1', fault };
      const { events } = await runProgram({
        spec: { ...spec, schedule: [...spec.schedule, closing] },
        stopsAtCrash: false,
        logsEvents: true,
      });
      const received = events.filter(
        ({ node, text, timeNs }) => node === 'n2' && timeNs > 1010e6 && /^received.*n1/.test(text),
      );
      assert.ok(received[0].timeNs > 1500e6 && received[0].timeNs < 1900e6);
      assert.ok(received.find(({ text }) => text.includes(' 1000 ')).timeNs >= 2000e6);
    });

  it('skips a hold that delayed nothing, and refuses one without simulated sockets', async () => {
    const spec = await probeTest({ kind: 'partition', direction: 'out', connections: 'one' });
    const pause = { at: 500, for: 2000, target: 'n1', fault: { kind: 'pause' } };
    const schedule = [...spec.schedule, pause];
    const { history } = await runProgram({ spec: { ...spec, schedule }, stopsAtCrash: false });
    assert.match(JSON.stringify(history), /"noEffect":"no held connection carried data"/);
    for (const request of [{ system: spec.system }, { system: 'raft', world: 'sim' }]) {
      assert.throws(() => buildSpec({ ...request, schedule }, 1), /\[0\].fault.connections/);
    }
  });

  it('drop: bytes vanish, and connections break on heal', async () => {
    const { log } = await observe({ kind: 'partition', shape: 'isolate', style: 'drop' });
    assert.deepEqual(
      log('n1', 1010, 2000).filter((line) => !line.startsWith('tick')),
      [],
    );
    assert.deepEqual(new Set(log('n1', 2000, 2020, 'error')), new Set(['error ECONNRESET']));
    assert.ok(log('n1', 2000, 3000, 'received').every((line) => line.startsWith('received 200')));
  });

  it('refuse: connections break at once, and new ones are refused', async () => {
    const { log } = await observe({ kind: 'partition', shape: 'isolate', style: 'refuse' });
    assert.deepEqual(log('n2', 1000, 1020, 'error'), ['error ECONNRESET', 'error ECONNRESET']);
    assert.ok(log('n2', 1020, 2000, 'error ECONNREFUSED').length >= 9);
    assert.ok(log('n2', 2200, 3000, 'received 200 from n1').length > 0);
  });

  it('reset, slow-link, loss, bandwidth and slicer', async () => {
    const received = async (fault: object, toMs = 2000) =>
      (await observe(fault)).log('n1', 1010, toMs, 'received');
    assert.ok(
      (await observe({ kind: 'reset' })).log('n1', 1000, 2000, 'error ECONNRESET').length >= 8,
    );
    assert.deepEqual(await received({ kind: 'slow-link', latencyMs: 500, jitterMs: 0 }, 1500), []);
    assert.deepEqual(await received({ kind: 'loss', loss: 0.99 }, 1200), []);
    assert.ok((await received({ kind: 'bandwidth', bytesPerSecond: 1000 })).length <= 10);
    // A node that is blocked in an fsync would read several slices at once.
    const sliced = await observe({ kind: 'slicer', sliceBytes: 64 }, 'unsynced');
    const slices = sliced.log('n1', 1010, 2000, 'received');
    assert.deepEqual(new Set(slices.map((line) => line.split(' ')[1])), new Set(['64', '8']));
  });

  it('client-cut stops clients and no peers', async () => {
    const { log, completed } = await observe({ kind: 'client-cut', style: 'refuse' });
    assert.deepEqual(completed(1010, 2000), []);
    assert.ok(completed(0, 1000).length > 0);
    assert.ok(log('n1', 1010, 2000, 'received').length >= 18);
  });

  it('pause stops timers, which then fire once', async () => {
    const { log } = await observe({ kind: 'pause' });
    assert.deepEqual(log('n1', 1001, 2000), []);
    assert.equal(log('n1', 2000, 2090, 'tick').length, 1);
  });

  it('kill restarts the program with its files and without its memory', async () => {
    const { log } = await observe({ kind: 'kill' });
    assert.deepEqual(log('n1', 1001, 2000), []);
    assert.match(
      log('n1', 2000, 3000, 'recovered').join(),
      /^recovered [1-9]\d*, global undefined$/,
    );
    for (const node of ['n1', 'n2', 'n3']) {
      assert.deepEqual(log(node, -1000, 0, 'recovered'), ['recovered 0, global undefined']);
      assert.ok(log(node, 0, 3000, 'tick').every((line) => line.endsWith(node)));
    }
  });

  it('a clock jump moves the wall clock only, and drift changes the rate of timers', async () => {
    const jumped = await observe({ kind: 'clock', mode: 'jump', offsetMs: 5000 });
    const [[wall, monotonic], [laterWall, laterMonotonic]] = clocksOf(
      jumped.log('n1', 900, 1100, 'tick'),
    );
    assert.deepEqual([laterWall - wall, laterMonotonic - monotonic], [5100, 100]);
    const drifted = await observe({ kind: 'clock', mode: 'drift', rate: 2 });
    assert.deepEqual(
      [1000, 2000].map((ms) => drifted.log('n1', ms, ms + 1000, 'tick').length),
      [20, 10],
    );
  });

  it('a disk error may end the node, which restarts on heal; a slow disk delays it', async () => {
    const failed = await observe({ kind: 'disk', mode: 'error', code: 'ENOSPC' });
    assert.deepEqual(
      failed.ends.map(({ cause }) => cause),
      ['injected'],
    );
    assert.match(failed.ends[0].error, /ENOSPC: no space left on device/);
    assert.equal(failed.log('n1', 2000, 3000, 'recovered').length, 1);
    const slow = await observe({ kind: 'disk', mode: 'slow', fsyncMs: 400 });
    assert.ok(slow.log('n1', 1000, 2000, 'tick').length < 7);
  });

  it('restarts a node after a disk error only if its adapter asks for that', async () => {
    const system = await loadSystemFile(`${import.meta.dirname}/fixtures/frozen.yaml`);
    const schedule = [{ at: 500, for: 1000, target: 'n1', fault: { kind: 'disk', once: true } }];
    const request = { system, world: 'sim', nodes: 1, clients: 2, rate: 30, time: 2, schedule };
    const run = (restartOn) =>
      runSimulated(buildSpec({ ...request, systemOptions: { restartOn } }, 1));
    const restarted = await run('frozen');
    assert.equal(restarted.verdict.kind, 'passed');
    assert.match(JSON.stringify(restarted.history), /"restarted":true/);
    assert.equal((await run('never')).verdict.by, 'liveness');
  });

  it('slow-cpu delays timers', async () => {
    const { log } = await observe({ kind: 'slow-cpu', share: 0.05, periodMs: 500 });
    assert.ok(log('n1', 1001, 2000, 'tick').length <= 3);
  });

  it('damage changes the files that the program recovers', async () => {
    const recovered = async (mode: string) =>
      (await observe({ kind: 'damage', mode, bytes: 1 })).log('n1', 2000, 3000, 'recovered').join();
    assert.match(await recovered('wiped'), /^recovered 0,/);
    const { log } = await observe({ kind: 'kill' });
    const lines = Number(/\d+/.exec(log('n1', 2000, 3000, 'recovered').join()));
    assert.match(await recovered('truncated'), new RegExp(`^recovered ${lines - 1},`));
  });

  it('a node may refuse to start with corrupt files, also while it is to be paused', async () => {
    const spec = await probeTest({ kind: 'damage', mode: 'truncated', bytes: 1 }, 'strict');
    const pause = { at: 500, for: 2000, target: 'n1', fault: { kind: 'pause' } };
    const { history } = await runSimulated({ ...spec, schedule: [pause, ...spec.schedule] });
    const errors = history.filter(({ process, error }) => process === 'nemesis' && error);
    assert.deepEqual(
      errors.map(({ f }) => f),
      ['node-lost'],
    );
  });

  it('a node that exits from a disk error only after the heal is restarted', async () => {
    const spec = await probeTest({ kind: 'disk', mode: 'error', code: 'EIO' }, 'strict');
    const { history, verdict } = await runSimulated(spec);
    assert.ok(history.find(({ f }) => f === 'node-stopped').time > 2e9);
    assert.deepEqual(verdict, { kind: 'passed' });
  });

  it('a known failure can require what a power loss discarded', async () => {
    const knownFailures = ['undone: *snapshot', 'discarded: *log'].map((source) => ({
      source,
      signature: 'checker *',
      conditions: [['disk', source]],
    }));
    const spec = await probeTest({ kind: 'power-loss' }, 'unsynced');
    const { verdict } = await runSimulated(spec, { knownFailures });
    assert.equal(verdict.symptoms[0].known, 'discarded: *log');
  });

  it('a power loss exposes a missing fsync, which a kill does not', async () => {
    const verdict = async (kind: string, mode: string) =>
      (await runSimulated(await probeTest({ kind }, mode))).verdict;
    assert.equal((await verdict('power-loss', 'correct')).kind, 'passed');
    assert.equal((await verdict('kill', 'unsynced')).kind, 'passed');
    assert.equal((await verdict('power-loss', 'unsynced')).by, 'checker');
  });

  it('a power loss during fsyncSync exposes a response that was sent before it, and no other', async () => {
    const verdict = async (mode: string, seed: number) => {
      const schedule = [
        { at: 200, for: 2500, target: 'n1', fault: { kind: 'disk', mode: 'slow', fsyncMs: 300 } },
        ...[700, 1400, 2100].map((at) => ({ at, for: 100, target: 'n1', fault: 'power-loss' })),
      ];
      const system = await loadSystemFile(probeFile);
      const request = { system, systemOptions: { mode }, nodes: 1, rate: 50, time: 3, schedule };
      return (await runSimulated(buildSpec({ ...request, world: 'sim' }, seed))).verdict;
    };
    const early = [];
    for (const seed of [1, 2, 3, 4, 5]) {
      assert.equal((await verdict('correct', seed)).kind, 'passed');
      early.push((await verdict('early', seed)).by);
    }
    assert.ok(early.includes('checker'), String(early));
  });

  it('faults take place although the scripted operations have ended', async () => {
    const spec = { ...(await probeTest({ kind: 'kill' })), operations: [] };
    const { faults } = await runProgram({ spec, stopsAtCrash: true });
    assert.equal(faults[0].outcome.kind, 'installed');
    assert.ok(faults[0].endNs >= 2e9);
  });
});

describe('determinism across processes', () => {
  it('a run repeats in a used worker and in a fresh one, and another seed differs', async () => {
    const spec = await probeTest({ kind: 'kill' });
    const first = await runProgram({ spec, stopsAtCrash: true });
    const other = await runProgram({ spec: { ...spec, seed: 2 }, stopsAtCrash: true });
    const again = await runProgramTwice({ spec, stopsAtCrash: true });
    assert.equal(again.traceHash, first.traceHash);
    assert.deepEqual(again.history, first.history);
    assert.notEqual(other.traceHash, first.traceHash);
  });

  it('a run that depends on the real clock is inconclusive', async () => {
    const spec = await probeTest(undefined, 'unrepeatable');
    await assert.rejects(
      runProgramTwice({ spec, stopsAtCrash: true }),
      /two simulations of seed 1 differ.*\n.*first message that differs:\n.* n1 to client/,
    );
  });
});

describe('the report of a simulated program', () => {
  useWarmWorker();
  const store = temporaryStore();

  it('names a directory that existed before the workload and is gone at the end', async () => {
    const { folder } = await runTest(await probeTest(undefined, 'cleanup'), { store });
    const { events } = await readReport(folder);
    const found = events.list.filter(({ text }) => text.endsWith('has been removed'));
    assert.deepEqual(
      found.map(({ node, text, isNotable }) => [node, text.split(',')[0], isNotable]),
      [['n2', 'the directory table', true]],
    );
    assert.ok(found[0].timeMs > 1500 && found[0].timeMs <= 2001, `at ${found[0].timeMs} ms`);
  });
});

describe('a sweep of a simulated program', () => {
  useWarmWorker();
  it('counts the leader changes during the fault', async () => {
    const system = await loadSystemFile('examples/systems/kv.yaml');
    const schedule = [{ at: 500, for: 3000, target: 'leader', fault: { kind: 'kill' } }];
    const spec = buildSpec({ system, world: 'sim', nodes: 3, rate: 5, time: 4, schedule }, 1);
    assert.equal((await measure(spec, {})).newLeaders, 1);
  });
});
