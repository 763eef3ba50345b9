/**
 * Clock faults on uninstrumented processes. The programs report their own time, so each test fails
 * if the patch has no effect.
 */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually, isStopped } from '#packages/process-clock/proc';
import { processClockSupport } from '#src/cluster/clock-support';
import type { Program, RealCluster } from '#src/cluster/real-world';
import { skip } from '#test/support/skip';
import { patienceMs, temporaryFolder, until } from '../../safety/support/counting-cluster.ts';
import {
  buildGo,
  type ClockView,
  fixture,
  has,
  look,
  printing,
  rates,
  say,
  startForeign,
} from '../../safety/support/foreign.ts';

const nodeProgram = (mode?: 'fork') =>
  printing((port) => ({
    file: process.execPath,
    args: [fixture('clock-node.ts'), String(port), ...(mode === undefined ? [] : [mode])],
  }));

async function assertRate(cluster: RealCluster<ClockView>, rate: number): Promise<void> {
  const seen = await rates(cluster);
  assert.ok(seen.near(rate), `not at ${rate}: ${JSON.stringify(seen)}`);
}

/** The tests that every kind of program must pass. */
function describeClockFaults(
  name: string,
  programOf: () => Program<ClockView> | Promise<Program<ClockView> | string>,
): void {
  describe(name, () => {
    let folder: Awaited<ReturnType<typeof temporaryFolder>>;
    let cluster: RealCluster<ClockView>;
    before(async function () {
      const support = await processClockSupport('process');
      folder = await temporaryFolder();
      const program = support.kind === 'none' ? support.reason : await programOf();
      if (typeof program === 'string') {
        return skip(this, program);
      }
      cluster = await startForeign(folder.path, program);
    });
    after(async () => {
      await cluster?.[Symbol.asyncDispose]();
      await folder?.[Symbol.asyncDispose]();
    });
    afterEach(async () => {
      if (cluster === undefined) return;
      assert.deepEqual(cluster.exits, []);
      assert.equal((await look(cluster)).seen.backwards, 0, 'a monotonic clock went back');
    });

    const assertOffset = async (ms: number) => {
      const { aheadMs, widthMs } = await look(cluster);
      assert.ok(Math.abs(aheadMs - ms) <= widthMs, `${aheadMs} ms ahead, not ${ms} +- ${widthMs}`);
    };

    it('a jump in either direction moves the wall clock, but not the monotonic clock', async () => {
      await assertOffset(0);
      const before = await look(cluster);
      const reading = await cluster.clocks.adjust('jump', 'n1', { offsetMs: 3_600_000 });
      assert.deepEqual(reading, { offsetMs: 3_600_000, rate: 1 });
      await assertOffset(3_600_000);
      const after = await look(cluster);
      const passed = after.seen.monotonicMs - before.seen.monotonicMs;
      assert.ok(Math.abs(passed - (after.atMs - before.atMs)) <= before.widthMs + after.widthMs);
      await cluster.clocks.adjust('jump', 'n1', { offsetMs: -3_605_000 });
      await assertOffset(-5_000);
      await cluster.clocks.release('jump');
      await assertOffset(-5_000);
      await cluster.clocks.adjust('jump', 'n1', { offsetMs: 5_000 });
      await assertOffset(0);
    });

    it('both clocks drift at the requested rate until the fault is healed', async () => {
      for (const rate of [3, 0.2]) {
        const reading = await cluster.clocks.adjust('drift', 'n1', { rate });
        assert.equal(reading.rate, rate);
        const fast = await rates(cluster);
        assert.ok(fast.near(rate) && !fast.near(1), `${rate}: ${JSON.stringify(fast)}`);
        await cluster.clocks.release('drift');
        await cluster.clocks.release('drift');
        const right = await rates(cluster);
        assert.ok(right.near(1), JSON.stringify(right));
      }
    });

    it('overlapping drifts multiply, and heal independently', async () => {
      await cluster.clocks.adjust('a', 'n1', { rate: 8 });
      await cluster.clocks.adjust('b', 'n1', { rate: 0.5 });
      await assertRate(cluster, 4);
      await cluster.clocks.release('a');
      await assertRate(cluster, 0.5);
      await cluster.clocks.release('b');
      await assertRate(cluster, 1);
    });

    it('a clock that is set during a pause applies when the process resumes', async () => {
      const before = await look(cluster);
      await cluster.processes.pause('pause', 'n1');
      await cluster.clocks.adjust('c', 'n1', { offsetMs: 60_000, rate: 4 });
      await delay(20);
      assert.equal((await cluster.statuses()).size, 0, 'setting its clock has let it go on');
      await cluster.processes.release('pause');
      assert.ok((await look(cluster)).aheadMs > before.aheadMs + 60_000);
      await assertRate(cluster, 4);
      await cluster.clocks.release('c');
    });

    it('the skew survives a restart, and applies before the process serves', async () => {
      await cluster.clocks.adjust('d', 'n1', { offsetMs: 100_000, rate: 3 });
      const { aheadMs } = await look(cluster);
      const { pid } = { pid: cluster.pid('n1') };
      await cluster.processes.kill('kill', 'n1');
      await cluster.processes.release('kill');
      assert.notEqual(cluster.pid('n1'), pid);
      assert.ok(
        (await look(cluster)).aheadMs > aheadMs,
        'its wall clock has lost what it had gained',
      );
      await assertRate(cluster, 3);
      await cluster.processes.kill('kill', 'n1');
      const down = await cluster.clocks.adjust('d', 'n1', { offsetMs: -1_000_000 });
      assert.match(down.unmeasured ?? '', /n1 is down/);
      await cluster.clocks.release('d');
      await cluster.processes.release('kill');
      assert.ok((await look(cluster)).aheadMs < -500_000);
      await assertRate(cluster, 1);
    });
  });
}

describe('clocks of processes', () => {
  describeClockFaults('a Node program', () => nodeProgram());
  describeClockFaults('a Node program in a forked child', () => nodeProgram('fork'));
  describeClockFaults('a Go program', async () => {
    if (!has('go', 'version')) return 'a Go program needs go';
    const file = await buildGo();
    return printing((port) => ({ file, args: [String(port)] }));
  });

  it('can be set repeatedly during start-up, while many threads read them', async function () {
    const support = await processClockSupport('process');
    if (support.kind === 'none' || !has('go', 'version')) {
      return skip(this, support.kind === 'none' ? support.reason : 'many threads needs go');
    }
    await using folder = await temporaryFolder();
    const file = await buildGo();
    await using cluster = await startForeign(
      folder.path,
      printing((port) => ({ file, args: [String(port), 'busy'] })),
    );
    await cluster.clocks.adjust('always', 'n1', { rate: 1.5 });
    for (let round = 0; round < 15; round += 1) {
      await cluster.processes.kill('kill', 'n1');
      await cluster.processes.release('kill');
      for (const rate of [0.1, 10, 0.5]) {
        await cluster.clocks.adjust('some', 'n1', { offsetMs: 1_000, rate });
        await cluster.clocks.release('some');
      }
      assert.equal((await look(cluster)).seen.backwards, 0);
    }
    await assertRate(cluster, 1.5);
    assert.deepEqual(cluster.exits, []);
  });

  it('can be set concurrently with pause and resume, without undoing either', async function () {
    const support = await processClockSupport('process');
    if (support.kind === 'none') {
      return skip(this, support.reason);
    }
    await using folder = await temporaryFolder();
    await using cluster = await startForeign(folder.path, nodeProgram());
    const isPaused = () => isStopped(cluster.pid('n1') ?? 0);
    for (let round = 0; round < 10; round += 1) {
      const change = () => cluster.clocks.adjust('drift', 'n1', { rate: 1 + round / 10 });
      await Promise.all([change(), cluster.processes.pause('pause', 'n1'), change()]);
      assert.equal(isPaused(), true, 'a change has let it go on');
      await Promise.all([change(), cluster.processes.release('pause'), change()]);
      assert.equal(
        await eventually(() => isPaused() === false, patienceMs),
        true,
        'it is still stopped',
      );
      await cluster.clocks.release('drift');
    }
    await assertRate(cluster, 1);
    assert.equal((await look(cluster)).seen.backwards, 0);
    await Promise.all([
      cluster.clocks.adjust('drift', 'n1', { rate: 2 }),
      cluster.processes.kill('kill', 'n1'),
    ]);
    assert.equal(cluster.pid('n1'), undefined);
  });

  it('are not set for a program that declares no `clock`', async () => {
    await using folder = await temporaryFolder();
    const { clock: _, ...program } = nodeProgram();
    await using cluster = await startForeign(folder.path, program);
    await assert.rejects(cluster.clocks.adjust('a', 'n1', { rate: 2 }), {
      name: 'Unavailable',
      message: /offers no way/,
    });
    await cluster.clocks.release('a');
  });

  it('control key expiry in redis-server', async function () {
    const support = await processClockSupport('process');
    if (support.kind === 'none' || !has('redis-server', '--version')) {
      return skip(this, support.kind === 'none' ? support.reason : 'redis needs redis-server');
    }
    const ask = (port: number, ...commands: readonly string[]) =>
      say(port, [...commands, 'QUIT', ''].join('\r\n'), 1_000);
    await using folder = await temporaryFolder();
    await using cluster = await startForeign(folder.path, {
      command: async ({ clientListen: { port }, dataDir }) => ({
        file: 'redis-server',
        args: ['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--dir', dataDir],
      }),
      async probe({ clientListen: { port } }) {
        assert.match(await ask(port, 'PING'), /PONG/);
        return { role: 'leader', term: 1 };
      },
      clock: 'process',
    });
    const { port } = cluster.directAddress('n1');
    const number = async (command: string) => {
      const [, answer] = /^:(-?\d+)/.exec(await ask(port, command)) ?? [];
      return Number(answer);
    };
    await ask(port, 'SET key value PX 600000');
    await cluster.clocks.adjust('jump', 'n1', { offsetMs: 400_000 });
    const left = await number('PTTL key');
    assert.ok(left > 100_000 && left <= 200_000, `${left}`);
    const [, seconds] = /\r\n(\d{10})\r\n/.exec(await ask(port, 'TIME')) ?? [];
    const ahead = Number(seconds) - Date.now() / 1000;
    assert.ok(Math.abs(ahead - 400) < 30, `${ahead} s`);
    await cluster.clocks.adjust('jump', 'n1', { offsetMs: 400_000 });
    assert.equal(await number('PTTL key'), -2, 'the key is still there');
    await cluster.clocks.release('jump');
  });

  it('control lease expiry in etcd, through the monotonic clock only', async function () {
    const support = await processClockSupport('process');
    if (support.kind === 'none' || !has('etcd', '--version')) {
      return skip(this, support.kind === 'none' ? support.reason : 'etcd needs etcd-server');
    }
    const ask = async (
      port: number,
      path: string,
      body: unknown,
    ): Promise<Record<string, unknown>> => {
      const url = `http://127.0.0.1:${port}${path}`;
      const answer = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
      return Object(await answer.json());
    };
    await using folder = await temporaryFolder();
    await using cluster = await startForeign(folder.path, {
      command: async ({ clientListen, peerListen, dataDir }) => ({
        file: 'etcd',
        args: [
          '--data-dir',
          dataDir,
          '--name',
          'n1',
          '--log-level',
          'error',
          '--listen-client-urls',
          `http://127.0.0.1:${clientListen.port}`,
          '--advertise-client-urls',
          `http://127.0.0.1:${clientListen.port}`,
          '--listen-peer-urls',
          `http://127.0.0.1:${peerListen.port}`,
          '--initial-advertise-peer-urls',
          `http://127.0.0.1:${peerListen.port}`,
          '--initial-cluster',
          `n1=http://127.0.0.1:${peerListen.port}`,
        ],
      }),
      async probe({ clientListen: { port } }) {
        const status = await ask(port, '/v3/maintenance/status', {});
        assert.notEqual(status['leader'], undefined);
        return { role: 'leader', term: 1 };
      },
      clock: 'process',
    });
    const { port } = cluster.directAddress('n1');
    // Long enough not to expire at the drift rate, even on a busy machine.
    const ttl = 60_000;
    const { ID } = await until('a lease', async () => {
      const granted = await ask(port, '/v3/lease/grant', { TTL: ttl });
      return granted['ID'] === undefined ? undefined : granted;
    });
    const left = async () => Number((await ask(port, '/v3/lease/timetolive', { ID }))['TTL']);
    await cluster.clocks.adjust('jump', 'n1', { offsetMs: 3_600_000 });
    await cluster.clocks.release('jump');
    const jumped = await left();
    assert.ok(jumped > ttl - 300 && jumped <= ttl, `after a jump of the wall clock: ${jumped} s`);
    await cluster.clocks.adjust('drift', 'n1', { rate: 100 });
    await delay(2_000);
    await cluster.clocks.release('drift');
    const drifted = await left();
    assert.ok(drifted > 0 && jumped - drifted >= 190, `${jumped} s, then ${drifted} s`);
    assert.deepEqual(cluster.exits, []);
  });
});

describe('the wall clock under libfaketime', () => {
  it('jumps in both directions, survives a restart, and leaks no shared memory', async function () {
    const support = await processClockSupport('preloaded');
    if (support.kind === 'none') {
      return skip(this, support.reason);
    }
    const pids = new Set<number>();
    const isLeft = () =>
      [...pids].flatMap((pid) =>
        [`/dev/shm/faketime_shm_${pid}`, `/dev/shm/sem.faketime_sem_${pid}`].filter((path) =>
          existsSync(path),
        ),
      );
    await using folder = await temporaryFolder();
    {
      await using cluster = await startForeign(
        folder.path,
        printing(
          (port) => ({ file: process.execPath, args: [fixture('clock-node.ts'), String(port)] }),
          'preloaded',
        ),
      );
      const assertOffset = async (ms: number) => {
        pids.add(cluster.pid('n1') ?? 0);
        const { aheadMs, widthMs, seen } = await look(cluster);
        assert.ok(Math.abs(aheadMs - ms) <= widthMs, `${aheadMs} ms ahead, not ${ms}`);
        assert.equal(seen.backwards, 0);
      };
      await assertOffset(0);
      const reading = await cluster.clocks.adjust('a', 'n1', { offsetMs: 70_500 });
      assert.equal(reading.offsetMs, 70_500);
      assert.match(reading.unmeasured ?? '', /libfaketime is loaded in process \d+/);
      await assertOffset(70_500);
      await cluster.clocks.adjust('a', 'n1', { offsetMs: -80_500.25 });
      await assertOffset(-10_000.25);
      await cluster.processes.kill('kill', 'n1');
      assert.equal(isLeft().length, 2, 'there is nothing to be removed, and nothing is tested');
      await cluster.processes.release('kill');
      assert.deepEqual(isLeft(), []);
      await assertOffset(-10_000.25);
      await assert.rejects(cluster.clocks.adjust('a', 'n1', { rate: 2 }), { name: 'Unavailable' });
      await cluster.clocks.release('a');
      await cluster.processes.kill('kill', 'n1');
    }
    assert.deepEqual(isLeft(), []);
  });
});
