/** Administrative operations on real processes. Each test fails if its fault has no effect. */

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { wallClock } from '#nemesis/schedule/clock';
import { type FaultRecord, play } from '#nemesis/schedule/player';
import { validateSchedule } from '#nemesis/schedule/validate';
import { temporaryFolder, until } from '../../safety/support/counting-cluster.ts';
import {
  leaderOf,
  type OwnCluster,
  registerAt,
  startOwn,
} from '../../safety/support/own-cluster.ts';

async function playOne(cluster: OwnCluster, fault: object, target: string): Promise<FaultRecord> {
  const origin = cluster.nowNs();
  const [record] = await play({
    schedule: validateSchedule([{ at: 0, for: 100, fault, target }], {}),
    world: cluster,
    clock: wallClock(() => cluster.nowNs() - origin),
    seed: 1,
    signal: new AbortController().signal,
    report: () => undefined,
  });
  assert.ok(record !== undefined);
  return record;
}

/** The membership that this node reports. */
async function membersAt(cluster: OwnCluster, node: string): Promise<string> {
  const status = (await cluster.statuses()).get(node);
  return status?.configuration?.members.toSorted().join() ?? '';
}

describe('a real cluster', () => {
  it('replaces its leader with a new node, transfers leadership, and removes a node', async () => {
    await using folder = await temporaryFolder();
    await using cluster = await startOwn(folder.path, { spares: ['n4', 'n5'] });
    const first = await leaderOf(cluster);
    using register = registerAt(cluster, first);
    await register.write('x', 'kept');
    assert.equal(cluster.pid('n4'), undefined, 'a spare runs once it is needed');

    const replaced = await playOne(cluster, { kind: 'membership' }, 'leader');
    assert.deepEqual([replaced.outcome, replaced.resolved], [{ kind: 'installed' }, [first]]);
    const others = ['n1', 'n2', 'n3'].filter((node) => node !== first);
    assert.deepEqual(cluster.nodes.toSorted(), [...others, 'n4']);
    await until('the new node knows', async () => {
      return (await membersAt(cluster, 'n4')) === [...others, 'n4'].join();
    });
    using fresh = registerAt(cluster, 'n4');
    assert.equal(await fresh.read('x'), 'kept');

    // The new node may have been elected already.
    const [now] = await cluster.leaders();
    const next = now === 'n4' ? (others[1] ?? '') : 'n4';
    const transferred = await playOne(cluster, { kind: 'transfer' }, next);
    const [leader] = await cluster.leaders();
    assert.deepEqual([transferred.outcome, leader], [{ kind: 'installed' }, next]);

    const removed = await playOne(
      cluster,
      { kind: 'membership', change: 'remove' },
      others[0] ?? '',
    );
    assert.deepEqual(removed.outcome, { kind: 'installed' });
    assert.equal(await membersAt(cluster, 'n4'), [others[1], 'n4'].join());
  });

  it('upgrades its nodes to another build of this package, and back', async () => {
    await using folder = await temporaryFolder();
    const other = join(folder.path, 'other');
    mkdirSync(join(other, 'node'), { recursive: true });
    const imports = { '#src/*': './*.js' };
    const manifest = { name: 'dissent', version: '0.0.7', type: 'module', imports };
    writeFileSync(join(other, 'package.json'), JSON.stringify(manifest));
    // Rejects newer configuration fields, as the first release does.
    writeFileSync(
      join(other, 'node', 'main.js'),
      `import { readFileSync } from 'node:fs';
      const { limits, log, hasRun, options } = JSON.parse(readFileSync(process.argv[2], 'utf8'));
      const known = 'maxBatchEntries,maxInflight,maxPendingReads,maxUncommitted';
      if (Object.keys(limits).sort().join() !== known || log || hasRun) process.exit(64);
      console.log('another build, with', JSON.stringify(options));
      await import(${JSON.stringify(import.meta.resolve('#src/builtin/node/main'))});`,
    );
    const options = { checkQuorum: true, preVote: false };
    await using cluster = await startOwn(folder.path, { spares: [], options, upgradeTo: other });
    const first = await leaderOf(cluster);
    using register = registerAt(cluster, first);
    await register.write('x', 'kept');
    const logOf = (node: string) => readFileSync(join(folder.path, 'nodes', node, 'log'), 'utf8');

    const up = await playOne(cluster, { kind: 'upgrade', upMs: 0 }, first);
    assert.deepEqual(up.outcome, { kind: 'installed' });
    assert.match(logOf(first), /^another build, with {"preVote":false}$/m);
    assert.match(JSON.stringify(up.detail), /"program":"dissent 0.0.7 in /);
    await leaderOf(cluster);
    assert.equal(await register.read('x'), 'kept');

    const back = await playOne(cluster, { kind: 'upgrade', upMs: 0 }, first);
    assert.deepEqual(back.detail, { restarted: { [first]: 'its first options' } });
    assert.equal(logOf(first).match(/^another build/gm)?.length, 1);
    await leaderOf(cluster);
    assert.equal(await register.read('x'), 'kept');
  });

  it('refuses to restart a node under its old name with an empty disk', async () => {
    await using folder = await temporaryFolder();
    await using cluster = await startOwn(folder.path);
    await leaderOf(cluster);
    await cluster.processes.kill('test', 'n2');
    await cluster.wipe('n2');
    await assert.rejects(cluster.processes.release('test'), /exited before it became ready/);
    const log = readFileSync(join(folder.path, 'nodes', 'n2', 'log'), 'utf8');
    assert.match(log, /^FATAL wal corrupt: .* under a new name$/m);
    assert.equal(cluster.pid('n2'), undefined);
  });
});
