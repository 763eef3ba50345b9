/**
 * Real etcd: partitions block the right direction, it stays linearizable under faults, and stale
 * reads are detected.
 */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Schedule } from '#nemesis/schedule/schedule';
import type { CutStyle } from '#nemesis/world/world';
import type { Results } from '#reports/run/results';
import { findServer } from '#src/adapter/server';
import type { NodeStatus } from '#src/builtin/node/protocol';
import { type RunningSystem, systems } from '#src/systems/index';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { patienceMs } from '../../safety/support/counting-cluster.ts';
import { latest, processesWith, temporaryStore } from '../../safety/support.ts';

const nodes = ['n1', 'n2', 'n3'];

/** A load that a slow machine can clear between faults. */
const lightLoad = ['--nodes', '3', '--clients', '6', '--rate', '50'];

/** Otherwise etcd renders all its metrics for each status request. */
const noMetrics = ['--system-options', '{"metrics":false}'];

async function start(folder: string, options: object = {}): Promise<RunningSystem> {
  const etcd = systems.get('etcd');
  assert.ok(etcd !== undefined);
  return etcd.start({
    nodes,
    folder,
    seed: 1,
    options: etcd.options.parse(options),
    trace: true,
    toxiproxy: 'embedded',
    faultyDisks: false,
    signal: new AbortController().signal,
    onNodeExit: (node, message) => assert.fail(`${node} ended: ${message}`),
    onHarnessFailure: (reason) => assert.fail(reason),
    onBadInput: (error) => assert.fail(error),
  });
}

/** Polls the node statuses until `holds` is true. On timeout, fails with the last statuses. */
async function until(
  system: RunningSystem,
  what: string,
  holds: (of: (node: string) => NodeStatus | undefined) => boolean,
): Promise<void> {
  const deadline = performance.now() + patienceMs;
  for (;;) {
    const statuses = await system.statuses();
    if (holds((node) => statuses.find((status) => status.node === node))) return;
    assert.ok(performance.now() < deadline, `${what}: ${JSON.stringify(statuses)}`);
    await delay(20);
  }
}

async function leaderOf(system: RunningSystem): Promise<string> {
  await until(system, 'nobody leads', (of) => nodes.some((n) => of(n)?.role === 'leader'));
  const [leader] = await system.world.leaders();
  assert.ok(leader !== undefined);
  return leader;
}

/** Retries a write through this node until it succeeds. */
async function write(system: RunningSystem, node: string, value: number): Promise<void> {
  const connection = system.connect(node);
  const deadline = performance.now() + patienceMs;
  try {
    for (;;) {
      const outcome = await connection.call({ f: 'write', key: 'k', value }, 2000);
      if (outcome.kind === 'ok') return;
      assert.ok(performance.now() < deadline, outcome.error);
      await delay(20);
    }
  } finally {
    connection.close();
  }
}

/** The node's commit index. Polls, because a busy machine may delay the response. */
async function indexOf(system: RunningSystem, node: string): Promise<number> {
  let index: number | undefined;
  await until(system, `${node} does not answer`, (of) => {
    index = of(node)?.commitIndex;
    return index !== undefined;
  });
  return index ?? 0;
}

describe('etcd', () => {
  before(function () {
    if (findServer({ program: 'etcd' }) !== undefined) return;
    skip(this, 'there is no etcd on PATH (Debian: apt-get install etcd-server)');
  });

  describe('its links', () => {
    let folder: string;
    let system: RunningSystem;
    before(async () => {
      folder = mkdtempSync(join(tmpdir(), 'dissent-etcd-'));
      system = await start(folder, { metrics: false });
    });
    after(async () => {
      await system[Symbol.asyncDispose]();
      assert.deepEqual(processesWith(folder), []);
      rmSync(folder, { recursive: true, force: true });
    });

    for (const style of ['hold', 'drop', 'refuse'] satisfies readonly CutStyle[]) {
      it(`${style}: a one-way partition from the leader to a follower stops replication to it`, async () => {
        const leader = await leaderOf(system);
        const [unreachable = '', other = ''] = nodes.filter((node) => node !== leader);
        await system.world.links.cut('test', [{ from: leader, to: unreachable }], style);
        await until(
          system,
          `${unreachable} still hears the leader`,
          (of) => of(unreachable)?.leader !== leader,
        );
        const before = await indexOf(system, unreachable);
        await write(system, other, 1);
        await write(system, other, 2);
        assert.equal(await indexOf(system, unreachable), before);
        await system.world.links.heal('test');
        await until(
          system,
          `${unreachable} stays behind`,
          (of) => (of(unreachable)?.commitIndex ?? 0) > before,
        );
      });
    }

    it('a one-way partition from a follower to the leader does not stop replication to it', async () => {
      const leader = await leaderOf(system);
      const [follower = '', other = ''] = nodes.filter((node) => node !== leader);
      await write(system, follower, 3);
      await system.world.links.cut('test', [{ from: follower, to: leader }], 'hold');
      const before = await indexOf(system, follower);
      await write(system, other, 4);
      await until(
        system,
        `${follower} hears nothing`,
        (of) => (of(follower)?.commitIndex ?? 0) > before,
      );
      // The other direction is blocked, so the follower cannot forward a write.
      const connection = system.connect(follower);
      const outcome = await connection.call({ f: 'write', key: 'k', value: 5 }, 700);
      connection.close();
      assert.notEqual(outcome.kind, 'ok');
      await system.world.links.heal('test');
      await write(system, follower, 6);
    });

    it('an isolated leader is replaced, and reports no leader', async () => {
      const leader = await leaderOf(system);
      const others = nodes.filter((node) => node !== leader);
      const around = others.flatMap((node) => [
        { from: leader, to: node },
        { from: node, to: leader },
      ]);
      await system.world.links.cut('test', around, 'hold');
      await until(system, 'nobody else leads', (of) =>
        others.some((n) => of(n)?.role === 'leader'),
      );
      await until(system, `${leader} still leads`, (of) => of(leader)?.leader === undefined);
      await system.world.links.heal('test');
      await until(system, `${leader} stays alone`, (of) => of(leader)?.leader !== undefined);
    });

    it('a killed member restarts even while it is isolated', async () => {
      const links = nodes.slice(1).flatMap((node) => [
        { from: 'n1', to: node },
        { from: node, to: 'n1' },
      ]);
      await system.world.links.cut('cut', links, 'refuse');
      await system.world.processes.kill('kill', 'n1');
      await system.world.processes.release('kill');
      await system.world.links.heal('cut');
      await until(system, 'n1 does not serve', (of) => of('n1')?.leader !== undefined);
      await write(system, 'n1', 7);
    });

    it('leader changes appear in the traces', () => {
      const events = nodes
        .flatMap((node) =>
          readFileSync(join(folder, 'nodes', node, 'trace.jsonl'), 'utf8')
            .trim()
            .split('\n'),
        )
        .map((line) => JSON.parse(line) as { ev: string });
      assert.ok(events.filter(({ ev }) => ev === 'becomeLeader').length >= 2);
    });
  });

  describe('as a system under test', () => {
    const store = temporaryStore();
    after(() => store.remove());

    const test = async (out: string, args: readonly string[]): Promise<Results> => {
      const run = await dissentInProcess(['test', 'etcd', ...args, '--out', out, '--json']);
      assert.ok(run.exitCode !== undefined && run.exitCode < 254, String(run.stderr));
      return JSON.parse(String(run.stdout)) as Results;
    };

    const schedule = (name: string, value: Schedule): string => {
      mkdirSync(store.path, { recursive: true });
      const file = join(store.path, name);
      writeFileSync(file, JSON.stringify(value));
      return file;
    };

    it('stays linearizable while its leader is isolated, killed and paused, and recovers', async () => {
      const file = schedule('trouble.json', [
        { at: 1500, for: 2000, fault: { kind: 'partition' }, target: 'leader' },
        { at: 5500, for: 2000, fault: { kind: 'kill' }, target: 'leader' },
        { at: 9500, for: 2000, fault: { kind: 'pause' }, target: 'leader' },
      ]);
      const out = join(store.path, 'trouble');
      const args = [...lightLoad, '--schedule', file, '--time', '13', '--seed', '5'];
      const results = await test(out, args);
      assert.equal(results.valid, true, results.reasons.join('; '));
      assert.deepEqual(
        results.faults.map(({ kind, outcome }) => [kind, outcome.kind]),
        ['partition', 'kill', 'pause'].map((kind) => [kind, 'installed']),
      );
      assert.ok(results.counts.ok > 50, `${results.counts.ok} operations succeeded`);
      assert.ok((results.leader.changes ?? 0) >= 2);
      assert.ok((results.cost.bytesPerOp ?? 0) > 0);
      assert.equal(results.cost.messagesPerOp, null);
      assert.ok(readFileSync(join(latest(out), 'report.html'), 'utf8').includes('etcd'));
      assert.deepEqual(processesWith(out), []);
    });

    it('stays linearizable through a membership change, a leadership transfer and an upgrade', async () => {
      const file = schedule('operations.json', [
        { at: 1500, for: 500, fault: { kind: 'transfer' }, target: 'leader' },
        { at: 2500, for: 500, fault: { kind: 'upgrade' }, target: 'leader' },
        { at: 5000, for: 500, fault: { kind: 'membership', change: 'replace' }, target: 'leader' },
      ]);
      const out = join(store.path, 'operations');
      const args = [...lightLoad, '--schedule', file, '--time', '8', '--seed', '7'];
      const results = await test(out, args);
      assert.equal(results.valid, true, results.reasons.join('; '));
      for (const { kind, outcome } of results.faults) assert.equal(outcome.kind, 'installed', kind);
      assert.deepEqual(processesWith(out), []);
    });

    it('finishes a run in which a member is added and never gets a name', async () => {
      const file = schedule('unnamed.json', [
        { at: 500, for: 500, fault: { kind: 'membership', change: 'add' }, target: 'one' },
      ]);
      const adapter = join(store.path, 'unnamed.mjs');
      writeFileSync(
        adapter,
        `import { adapter } from '${import.meta.resolve('#src/systems/etcd/adapter')}';
export default { ...adapter, name: 'unnamed', flags: [], async add(at, members) {
  await adapter.add(at, members);
  throw new Error('the response was lost');
} };`,
      );
      const args = ['--nodes', '3', '--rate', '20', '--time', '2', '--schedule', file, '--json'];
      const run = await dissentInProcess([
        'test',
        adapter,
        ...args,
        '--out',
        join(store.path, 'unnamed'),
      ]);
      assert.ok([0, 2].includes(run.exitCode ?? -1), `${run.exitCode}: ${String(run.stderr)}`);
      assert.match(JSON.stringify(JSON.parse(String(run.stdout)).faults), /did not confirm/);
    });

    it('stays linearizable under clock drift, disk errors and power loss', async function () {
      if (process.getuid?.() !== 0 || process.platform !== 'linux')
        skip(this, 'needs root on Linux');
      const file = schedule('machine.json', [
        { at: 1500, for: 1500, fault: { kind: 'clock', mode: 'drift', rate: 4 }, target: 'leader' },
        { at: 4500, for: 1500, fault: { kind: 'disk', mode: 'error' }, target: 'follower' },
        { at: 7500, for: 1500, fault: { kind: 'power-loss' }, target: 'leader' },
      ]);
      const args = [...lightLoad, ...noMetrics, '--schedule', file, '--time', '10', '--seed', '6'];
      const results = await test(join(store.path, 'machine'), args);
      assert.equal(results.valid, true, results.reasons.join('; '));
      for (const { kind, outcome } of results.faults) assert.equal(outcome.kind, 'installed', kind);
    });

    it('shows a stale read within five runs with serializable reads', async () => {
      const file = schedule('cut.json', [
        { at: 1500, for: 4000, fault: { kind: 'partition', shape: 'isolate' }, target: 'leader' },
      ]);
      for (let seed = 1; seed <= 5; seed += 1) {
        const args = [
          ...lightLoad,
          ...noMetrics,
          '--reads',
          'serializable',
          '--schedule',
          file,
          '--time',
          '6',
        ];
        const results = await test(join(store.path, 'cut'), [...args, '--seed', String(seed)]);
        if (results.exitCode !== 1) continue;
        const [anomaly] = results.checkers['linearizable']?.anomalies ?? [];
        assert.ok(anomaly?.operations.some(({ f }) => f === 'read'));
        return;
      }
      assert.fail('five runs, and no stale read was found');
    });
  });
});

describe('etcd set-up errors', () => {
  it('exit with 255 and an install command if etcd is missing', async () => {
    const store = temporaryStore();
    const env = { PATH: '/nonexistent' };
    const run = await dissentInProcess(['test', 'etcd', '--time', '3', '--out', store.path], {
      env,
    });
    store.remove();
    assert.equal(run.exitCode, 255, String(run.stderr));
    assert.match(String(run.stderr), /etcd is not installed.*\n.*apt-get install etcd-server/);
  });

  it("exit with 254 for a wrong binary path, a malformed version, or another system's flag", async () => {
    const bad: readonly (readonly [readonly string[], RegExp])[] = [
      [
        ['test', 'etcd', '--etcd', '/nonexistent/etcd'],
        /\/nonexistent\/etcd, which is not an executable file/,
      ],
      [['test', 'etcd', '--server-version', '3.5 -x'], /must be a version such as 3\.5\.0/],
      [
        ['test', 'viewstamped', '--reads', 'serializable'],
        /--reads.* is an option of .*raft, etcd.*, not of viewstamped/,
      ],
    ];
    for (const [args, message] of bad) {
      const store = temporaryStore();
      const run = await dissentInProcess([...args, '--out', store.path]);
      store.remove();
      assert.equal(run.exitCode, 254, `${args.join(' ')}: ${String(run.stderr)}`);
      assert.match(String(run.stderr), message);
    }
  });
});
