/** Flexible quorums, checked against their definition by enumerating all subsets of nodes. */

import assert from 'node:assert/strict';
import { quorumSizeProblem, quorumsIntersect, quorumsOf, sizesOf } from '#packages/core/quorum';
import { canMakeProgress, expendable } from '#packages/core/roles';
import { raft } from '#src/builtin/consensus/all';
import { checkQuorums, safeSizes, wantedSizes } from '#src/builtin/consensus/flexible-quorums';
import { Members, type Purpose, size } from '#src/builtin/consensus/invariants/members';
import { buildSpec } from '#src/run/spec/build-spec';

const named = (count: number): string[] => Array.from({ length: count }, (_, i) => `n${i + 1}`);

const upTo = (last: number): number[] => Array.from({ length: last }, (_, i) => i + 1);

/** The subset of `nodes` that a bit mask selects. */
const subset = (nodes: readonly string[], bits: number): ReadonlySet<string> =>
  new Set(nodes.filter((_, i) => (bits & (1 << i)) !== 0));

/** Whether two disjoint sets of these sizes exist. */
function canBeDisjoint(a: number, b: number, members: number): boolean {
  const all = Array.from({ length: 1 << members }, (_, bits) => bits);
  const firsts = all.filter((bits) => size(bits) === a);
  return firsts.some((one) => all.some((other) => size(other) === b && (one & other) === 0));
}

const allSizes = upTo(6).flatMap((members) =>
  upTo(members).flatMap((elect) => upTo(members).map((commit) => ({ members, elect, commit }))),
);

describe('flexible quorums', () => {
  it('are allowed only if election quorums intersect each other and every replication quorum', () => {
    for (const { members, elect, commit } of allSizes) {
      const isUnsafe =
        canBeDisjoint(elect, commit, members) || canBeDisjoint(elect, elect, members);
      assert.equal(quorumSizeProblem({ elect, commit }, members) !== undefined, isUnsafe);
    }
    for (const members of upTo(6)) {
      for (const sizes of safeSizes(members)) checkQuorums(named(members), { quorums: sizes });
    }
  });

  it('have the configured sizes, and fall back to majorities where those are unsafe', () => {
    const wanted = { elect: 4, commit: 2 };
    for (const members of upTo(6)) {
      const nodes = named(members);
      const half = Math.floor(members / 2) + 1;
      const needed = members === 4 || members === 5 ? wanted : { elect: half, commit: half };
      const quorums = quorumsOf({ members: nodes }, wanted);
      for (let bits = 0; bits < 1 << members; bits += 1) {
        const some = subset(nodes, bits);
        assert.equal(quorums.elect.isReachedBy(some), some.size >= needed.elect);
        assert.equal(quorums.commit.isReachedBy(some), some.size >= needed.commit);
      }
    }
  });

  it('are required in both the old and the new configuration during joint consensus', () => {
    const joint = { members: named(5), next: ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'] };
    const { elect, commit } = quorumsOf(joint, { elect: 4, commit: 2 });
    // Six nodes fall back to a majority of four.
    assert.ok(!commit.isReachedBy(new Set(['n1', 'n2', 'n6'])));
    assert.ok(commit.isReachedBy(new Set(['n1', 'n2', 'n5', 'n6'])));
    assert.ok(!elect.isReachedBy(new Set(['n1', 'n2', 'n3', 'n6'])));
    assert.ok(elect.isReachedBy(new Set(['n1', 'n2', 'n3', 'n4'])));
  });

  it('allow a single-server change only if old and new quorums intersect', () => {
    for (const { members, elect, commit } of allSizes) {
      const wanted = { elect, commit };
      if (quorumSizeProblem(wanted, members) !== undefined) continue;
      for (const next of [members - 1, members + 1]) {
        if (next === 0) continue;
        const [a, b] = [sizesOf(members, wanted), sizesOf(next, wanted)];
        const larger = Math.max(members, next);
        const pairs = [
          [a.elect, b.elect],
          [a.elect, b.commit],
          [a.commit, b.elect],
        ] as const;
        const meet = pairs.every(([one, other]) => !canBeDisjoint(one, other, larger));
        assert.equal(quorumsIntersect(members, next, wanted), meet);
      }
    }
    assert.ok(!quorumsIntersect(5, 6, { elect: 4, commit: 2 }));
  });

  it('are checked by invariants with independent, minimal intersection sizes', () => {
    for (const { members, elect, commit } of allSizes) {
      if (quorumSizeProblem({ elect, commit }, members) !== undefined) continue;
      const reference = new Members(named(members), undefined, `${elect}/${commit}`);
      const needed = (purpose: Purpose): number => reference.needed(members, purpose);
      assert.deepEqual([needed('elect'), needed('commit')], [elect, commit]);
      assert.ok(!canBeDisjoint(needed('confirm'), elect, members));
      assert.ok(!canBeDisjoint(needed('find'), commit, members));
      assert.ok(canBeDisjoint(needed('confirm') - 1, elect, members));
      assert.ok(canBeDisjoint(needed('find') - 1, commit, members));
    }
  });

  it('determine how many node failures are tolerated', () => {
    const nodes = named(5);
    const roles = raft.roles?.(nodes, { quorums: '4/2' });
    assert.ok(roles);
    assert.equal(expendable(nodes, roles).length, 1);
    assert.ok(canMakeProgress(nodes.slice(1), roles) && !canMakeProgress(nodes.slice(2), roles));
  });

  it('are rejected if unsafe, with a list of safe sizes', () => {
    const build = (quorums: string, nodes: number) => () =>
      buildSpec({ system: 'omni-paxos', systemOptions: { quorums }, nodes }, 1);
    assert.throws(build('3/2', 5), /3 could elect a leader that lacks .* 5\/1, 4\/2, 3\/3/);
    assert.throws(build('2/4', 5), /2 could elect a leader, and others another one/);
    assert.throws(build('4/2', 3), /there are not 4 nodes/);
    assert.throws(build('four', 5), /quorums/);
    assert.equal(build('4/2', 5)().systemOptions['quorums'], '4/2');
    assert.deepEqual(wantedSizes('4/2'), { elect: 4, commit: 2 });
    assert.equal(wantedSizes('majority'), undefined);
  });
});
