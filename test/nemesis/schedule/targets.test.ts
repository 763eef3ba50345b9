import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { countedRoles, targetSchema } from '#nemesis/schedule/schedule';
import { resolveTarget } from '#nemesis/schedule/targets';
import { majorityOf, minorityOf } from '#packages/core/quorum';
import { stream } from '#packages/core/random/random';
import { canMakeProgress } from '#packages/core/roles';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const resolve = (target: string, leaders: readonly string[] = ['n3'], members = nodes, seed = 1) =>
  resolveTarget(target, { nodes: members, leaders }, stream(seed, 'target'));

describe('targets', () => {
  it('resolve roles and explicit node lists', () => {
    assert.deepEqual(resolve('leader'), { kind: 'resolved', nodes: ['n3'] });
    assert.deepEqual(resolve('followers'), { kind: 'resolved', nodes: ['n1', 'n2', 'n4', 'n5'] });
    assert.deepEqual(resolve('all'), { kind: 'resolved', nodes });
    assert.deepEqual(resolve('n4'), { kind: 'resolved', nodes: ['n4'] });
    assert.deepEqual(resolve('n4,n2,n4'), { kind: 'resolved', nodes: ['n2', 'n4'] });
  });

  it('with shards, the leader is any primary, and followers lead no shard', () => {
    // n4 is a deposed primary of the shard of n1.
    const shards = { n1: 'a', n2: 'b', n4: 'a' };
    const members = { nodes, leaders: ['n1', 'n2', 'n4'], shardOf: (node) => shards[node] };
    const hitBy = (target) => {
      const all = Array.from({ length: 40 }, (_, seed) =>
        resolveTarget(target, members, stream(seed, 't')),
      );
      return [...new Set(all.flatMap(({ nodes: hit }) => hit))].sort();
    };
    assert.deepEqual(hitBy('leader'), ['n1', 'n2']);
    assert.deepEqual(hitBy('follower'), ['n3', 'n4', 'n5']);
    assert.deepEqual(hitBy('followers'), ['n3', 'n4', 'n5']);
  });

  it('with several leaders, the highest term wins', () => {
    assert.deepEqual(resolve('leader', ['n5', 'n1']), { kind: 'resolved', nodes: ['n5'] });
    assert.deepEqual(resolve('followers', ['n5', 'n1']), {
      kind: 'resolved',
      nodes: ['n1', 'n2', 'n3', 'n4'],
    });
  });

  it('without a leader, targets that need one are skipped with the reason', () => {
    for (const target of ['leader', 'follower', 'followers']) {
      const found = resolve(target, []);
      assert.equal(found.kind, 'skipped');
      assert.match(found.kind === 'skipped' ? found.reason : '', /no node reports being leader/);
    }
    assert.equal(resolve('one', []).kind, 'resolved');
  });

  it('with separate roles, a quorum needs one server and a majority of voters', () => {
    const roles = { servers: ['n1', 'n2'], voters: ['n3', 'n4', 'n5'] };
    const found = (target: string, seed: number): readonly string[] => {
      const about = { nodes, leaders: ['n1'], roles };
      const resolution = resolveTarget(target, about, stream(seed, 'target'));
      return resolution.kind === 'resolved' ? resolution.nodes : [];
    };
    const without = (lost: readonly string[]) => nodes.filter((node) => !lost.includes(node));
    for (let seed = 1; seed <= 50; seed += 1) {
      const minority = found('minority', seed);
      assert.equal(minority.length, 2, 'a server and a voter');
      assert.ok(canMakeProgress(without(minority), roles));
      assert.ok(canMakeProgress(found('majority', seed), roles));
      const safe = found('quorum-safe', seed);
      assert.ok(safe.length > 0 && canMakeProgress(without(safe), roles));
      const losing = found('quorum-losing', seed);
      assert.ok(!canMakeProgress(without(losing), roles));
      for (const node of losing) assert.ok(canMakeProgress([...without(losing), node], roles));
    }
  });

  it('with a replication quorum smaller than the election quorum, quorum-losing includes the leader', () => {
    const roles = { servers: nodes, voters: nodes, sizes: { elect: 4, commit: 2 } };
    for (let seed = 1; seed <= 20; seed += 1) {
      const found = (target: string): readonly string[] => {
        const about = { nodes, leaders: ['n3'], roles };
        const resolution = resolveTarget(target, about, stream(seed, 'target'));
        return resolution.kind === 'resolved' ? resolution.nodes : [];
      };
      const losing = found('quorum-losing');
      assert.ok(losing.length === 2 && losing.includes('n3'));
      assert.equal(found('quorum-safe').length, 1);
      assert.equal(found('minority').length, 1);
    }
  });

  it('are skipped if the cluster has no matching node', () => {
    assert.equal(resolve('minority', [], ['n1', 'n2']).kind, 'skipped');
    assert.equal(resolve('follower', ['n1'], ['n1']).kind, 'skipped');
    assert.equal(resolve('followers', ['n1'], ['n1']).kind, 'skipped');
    assert.equal(resolve('n9').kind, 'skipped');
  });

  it('withLeader includes or excludes the leader without changing the size', async () => {
    await fc.assert(
      fc.property(fc.integer(), fc.constantFrom(...countedRoles), (seed, target) => {
        for (const withLeader of [true, false]) {
          const members = { nodes, leaders: ['n3'] };
          const found = resolveTarget(target, members, stream(seed, 'target'), withLeader);
          const free = resolveTarget(target, members, stream(seed, 'target'));
          assert.ok(found.kind === 'resolved' && free.kind === 'resolved');
          assert.equal(found.nodes.includes('n3'), withLeader);
          assert.equal(found.nodes.length, free.nodes.length);
        }
      }),
    );
    const leaderless = resolveTarget('minority', { nodes, leaders: [] }, stream(1, 'target'), true);
    assert.equal(leaderless.kind, 'resolved');
  });

  it('random targets have the right size, keep member order and are determined by the seed', async () => {
    await fc.assert(
      fc.property(fc.integer(), fc.integer({ min: 3, max: 15 }), (seed, count) => {
        const members = Array.from({ length: count }, (_, i) => `n${i + 1}`);
        const sizes = {
          one: 1,
          follower: 1,
          minority: minorityOf(count),
          majority: majorityOf(count),
        };
        assert.ok(sizes.minority + sizes.majority <= count);
        for (const [target, size] of Object.entries(sizes)) {
          assert.equal(targetSchema.parse(target), target);
          const found = resolve(target, ['n2'], members, seed);
          assert.deepEqual(resolve(target, ['n2'], members, seed), found);
          assert.ok(found.kind === 'resolved');
          assert.equal(found.nodes.length, size);
          assert.deepEqual(
            members.filter((node) => found.nodes.includes(node)),
            found.nodes,
          );
          if (target === 'follower') assert.ok(!found.nodes.includes('n2'));
        }
      }),
    );
  });

  it('every node can be chosen', () => {
    const hit = new Set(
      Array.from({ length: 100 }, (_, seed) => {
        const found = resolve('one', [], nodes, seed);
        return found.kind === 'resolved' ? found.nodes.join() : '';
      }),
    );
    assert.equal(hit.size, nodes.length);
  });
});
