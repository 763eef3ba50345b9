/** Clock faults on real nodes. These tests fail if an adjustment has no effect. */

import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { setTimeout as delay } from 'node:timers/promises';
import type { ClockReading } from '#nemesis/world/world';
import { control } from '#src/builtin/node/client';
import { monotonicMs } from '#src/builtin/node/clock';
import { startCounting, temporaryFolder, until } from './support/counting-cluster.ts';
import { leaderOf, type OwnCluster, registerAt, startOwn } from './support/own-cluster.ts';

/**
 * A node's clock offset from the host in ms, ± `width`. Queries the node directly, bypassing the
 * harness's bookkeeping.
 */
async function clockOffset(cluster: OwnCluster, node: string) {
  const from = monotonicMs();
  const seen = await control(cluster.directAddress(node), { kind: 'faults' }, 5_000);
  const until = monotonicMs();
  assert.equal(seen.kind, 'faults');
  const middle = (from + until) / 2;
  return { ms: 'clockMs' in seen ? seen.clockMs - middle : Number.NaN, width: until - from + 1 };
}

/** Retries, because an election on a busy machine fails the writes in flight. */
const write = (register: ReturnType<typeof registerAt>, key: string, value: string) =>
  until(
    'an acknowledged write',
    async () => (await register.tryWrite(key, value, 10_000)).kind === 'ok',
  );

const newestTerm = (cluster: OwnCluster) =>
  until('a response from every node', async () => {
    const all = [...(await cluster.statuses()).values()].map(({ term }) => term);
    return all.length === cluster.nodes.length && Math.max(...all);
  });

/**
 * Isolates the leader with its clock at `rate`, writes through a new leader, then reads from the
 * old one. Returns 'old', 'new' or 'nothing'.
 */
async function readFromDeposedLeader(
  cluster: OwnCluster,
  rate: number,
  round: number,
  waitMs: number,
) {
  const old = await leaderOf(cluster);
  const key = `key${round}`;
  using atOld = registerAt(cluster, old);
  await write(atOld, key, 'old');
  const leaderLinks = cluster.nodes
    .filter((node) => node !== old)
    .flatMap((node) => [
      { from: old, to: node },
      { from: node, to: old },
    ]);
  await cluster.links.cut('lease', leaderLinks, 'hold');
  await cluster.clocks.adjust('lease', old, { rate });
  const next = await until('another leader', async () =>
    (await cluster.leaders()).find((node) => node !== old),
  );
  using atNext = registerAt(cluster, next);
  await write(atNext, key, 'new');
  const outcome = await atOld.tryRead(key, waitMs);
  await cluster.clocks.release('lease');
  await cluster.links.heal('lease');
  return outcome.kind === 'ok' ? outcome.result : 'nothing';
}

describe('lease reads on real nodes', function () {
  this.timeout(240_000);

  const rounds = async (rate: number, count: number, waitMs: number) => {
    await using folder = await temporaryFolder();
    await using cluster = await startOwn(folder.path, { options: { reads: 'lease' } });
    const seen: unknown[] = [];
    for (let round = 0; round < count && !seen.includes('old'); round += 1) {
      seen.push(await readFromDeposedLeader(cluster, rate, round, waitMs));
    }
    assert.deepEqual(cluster.exits, []);
    return seen;
  };

  it('a clock far slower than the drift bound causes a stale read', async () => {
    // On a loaded machine the lease may expire before the clock slows, so try five times.
    const seen = await rounds(0.02, 5, 5_000);
    assert.ok(seen.includes('old'), `only ${seen.join(', ')}`);
  });

  it('a clock within the drift bound causes no stale read', async () => {
    const seen = await rounds(0.92, 2, 1_000);
    assert.ok(!seen.includes('old'), seen.join(', '));
  });
});

describe('clocks of real nodes', function () {
  this.timeout(240_000);
  let folder: Awaited<ReturnType<typeof temporaryFolder>>;
  let cluster: OwnCluster;
  const started: unknown[] = [];
  const onStart = (path: unknown) => started.push(path);
  before(async () => {
    folder = await temporaryFolder();
    subscribe('dissent:cluster', onStart);
    cluster = await startOwn(folder.path);
    unsubscribe('dissent:cluster', onStart);
  });
  after(async () => {
    await cluster?.[Symbol.asyncDispose]();
    await folder?.[Symbol.asyncDispose]();
  });

  it('belong to a cluster that announces its start', () => {
    assert.deepEqual(started, [folder.path]);
  });

  it('jump forwards and backwards by the requested offset', async () => {
    const before = await clockOffset(cluster, 'n1');
    const fromMs = monotonicMs();
    const reading = await cluster.clocks.adjust('jump', 'n1', { offsetMs: 5_000 });
    const tookMs = monotonicMs() - fromMs;
    const after = await clockOffset(cluster, 'n1');
    const near = (a: number, b: number, width: number) => Math.abs(a - b) <= width;
    assert.ok(near(after.ms - before.ms, 5_000, before.width + after.width), `${after.ms}`);
    assert.ok(near(reading.offsetMs, after.ms, tookMs + after.width), JSON.stringify(reading));
    await cluster.clocks.adjust('jump', 'n1', { offsetMs: -5_000 });
    await cluster.clocks.release('jump');
    const back = await clockOffset(cluster, 'n1');
    assert.ok(near(back.ms, before.ms, before.width + back.width), `${back.ms}`);
  });

  it('drift until healed, even across a restart, and keep the accumulated offset', async () => {
    const reading: ClockReading = await cluster.clocks.adjust('drift', 'n2', { rate: 3 });
    assert.ok(reading.rate > 2 && reading.rate < 4.5, JSON.stringify(reading));
    const measureRate = async () => {
      const [from, fromMs] = [await clockOffset(cluster, 'n2'), monotonicMs()];
      for (;;) {
        await delay(300);
        const [to, toMs] = [await clockOffset(cluster, 'n2'), monotonicMs()];
        // Slow readings on a loaded machine are imprecise, so they need a longer interval.
        if (toMs - fromMs < 10 * (from.width + to.width)) continue;
        return 1 + (to.ms - from.ms) / (toMs - fromMs);
      }
    };
    await cluster.processes.kill('kill', 'n2');
    await cluster.processes.release('kill');
    const fast = await measureRate();
    assert.ok(fast > 2 && fast < 4, `after a restart: ${fast}`);
    await cluster.clocks.release('drift');
    const right = await measureRate();
    assert.ok(right > 0.5 && right < 1.5, `after its release: ${right}`);
    assert.ok((await clockOffset(cluster, 'n2')).ms > 300, 'the offset that it had gained is gone');
  });

  it('multiply the rates of overlapping faults, which heal independently', async () => {
    await cluster.clocks.adjust('a', 'n3', { rate: 4 });
    const both = await cluster.clocks.adjust('b', 'n3', { rate: 0.5 });
    assert.ok(both.rate > 1.2 && both.rate < 3, JSON.stringify(both));
    await cluster.clocks.release('a');
    const one = await cluster.clocks.adjust('c', 'n3', { rate: 0.5 });
    assert.ok(one.rate > 0.1 && one.rate < 0.4, JSON.stringify(one));
    await cluster.clocks.release('b');
    await cluster.clocks.release('c');
  });

  it('are adjusted on a paused node when it resumes', async () => {
    await cluster.processes.pause('pause', 'n1');
    const reading = await cluster.clocks.adjust('later', 'n1', { offsetMs: 60_000 });
    assert.match(reading.unmeasured ?? '', /n1 does not answer/);
    await cluster.processes.release('pause');
    assert.ok((await clockOffset(cluster, 'n1')).ms > 50_000);
    await cluster.clocks.release('later');
  });

  it('drive election timeouts: fast followers depose a healthy leader', async () => {
    const leader = await leaderOf(cluster);
    let before = 0;
    await until('a second without an election', async () => {
      before = await newestTerm(cluster);
      await delay(1_000);
      return (await newestTerm(cluster)) === before;
    });
    const followers = cluster.nodes.filter((node) => node !== leader);
    await Promise.all(followers.map((node) => cluster.clocks.adjust('fast', node, { rate: 50 })));
    await until('a newer term', async () => (await newestTerm(cluster)) > before);
    await cluster.clocks.release('fast');
    await leaderOf(cluster);
    assert.deepEqual(cluster.exits, []);
  });

  it('are unavailable, like disk faults, for a program without fault hooks', async () => {
    await using other = await temporaryFolder();
    await using counting = await startCounting(other.path);
    await assert.rejects(counting.clocks.adjust('a', 'n1', { rate: 2 }), {
      name: 'Unavailable',
      message: /offers no way/,
    });
    await assert.rejects(counting.disks.trouble('a', 'n1', { kind: 'slow', fsyncMs: 1 }), {
      name: 'Unavailable',
    });
    await assert.rejects(counting.processes.kill('a', 'n1', 'lost'), { name: 'Unavailable' });
    await counting.clocks.release('a');
    await counting.disks.release('a');
    assert.notEqual(counting.pid('n1'), undefined);
  });
});
