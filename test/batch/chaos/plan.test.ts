import assert from 'node:assert/strict';
import { faults } from '#nemesis/index';
import { groupsOf } from '#src/batch/chaos/fault-groups';
import { cellSeconds, everything, planHunts, realCell } from '#src/batch/chaos/plan';
import { specOf } from '#src/batch/chaos/real-run';

describe('campaign: groups of faults', () => {
  it("partition a world's default faults, and the storm group has them all", () => {
    for (const world of ['real', 'sim'] as const) {
      const offers = [...faults.values()].filter(({ onRequest }) => onRequest);
      const groups = groupsOf(
        world,
        faults,
        offers.map(({ kind }) => kind),
      );
      const supported = [...faults.values()].filter(({ worlds = [world] }) =>
        worlds.includes(world),
      );
      const defaults = supported.filter(({ onlyByName }) => world === 'sim' || !onlyByName);
      const kinds = defaults.map(({ kind }) => kind).toSorted();
      const regular = groups.filter(({ intensity }) => intensity !== 'hell');
      assert.deepEqual(regular.flatMap((group) => group.kinds).toSorted(), kinds);
      assert.deepEqual(groups.at(-1)?.kinds.toSorted(), kinds);
      assert.equal(new Set(groups.map(({ name }) => name)).size, groups.length);
    }
  });

  it('have runs that are long enough for every kind, and the same faults in every system', () => {
    for (const group of groupsOf('real')) {
      for (let seed = 1; seed <= 20; seed += 1) {
        const [raft, paxos] = ['raft', 'paxos'].map((system) =>
          specOf({ group, seed }, system, undefined),
        );
        assert.deepEqual(raft?.schedule, paxos?.schedule);
        const kinds = new Set(raft?.schedule.map(({ fault }) => fault.kind));
        assert.deepEqual([...kinds].toSorted(), group.kinds.toSorted());
      }
    }
  });
});

describe('campaign: the plan', () => {
  const groups = groupsOf('real');
  const systems = ['raft', 'paxos'];

  it('gives half of the simulation time to all faults combined, or all of a short budget', () => {
    const cells = planHunts(systems, groupsOf('sim'), 300);
    assert.ok(Math.abs(cells.reduce((sum, { seconds }) => sum + seconds, 0) - 300) < 1e-6);
    const whole = cells.filter(({ group }) => group === undefined);
    assert.deepEqual(
      whole.map(({ system, seconds }) => [system, seconds]),
      [
        ['raft', 75],
        ['paxos', 75],
      ],
    );
    const short = planHunts(systems, groupsOf('sim'), 20);
    assert.deepEqual(
      short.map(({ group, seconds }) => [group?.name ?? everything, seconds]),
      [
        [everything, 10],
        [everything, 10],
      ],
    );
  });

  it('gives all simulation time to the requested groups, where storm means all faults', () => {
    const cells = (name: string, seconds: number) =>
      planHunts(
        systems,
        groupsOf('sim').filter((group) => group.name === name),
        seconds,
        { only: true },
      ).map(({ system, group, seconds: each }) => [system, group?.name ?? everything, each]);
    for (const seconds of [5, 300]) {
      assert.deepEqual(cells('cuts', seconds), [
        ['raft', 'cuts', seconds / 2],
        ['paxos', 'cuts', seconds / 2],
      ]);
    }
    assert.deepEqual(cells('storm', 300), [
      ['raft', everything, 150],
      ['paxos', everything, 150],
    ]);
  });

  it('cycles through the groups, changing the seed and the system order each round', () => {
    const cell = (at: number) =>
      realCell(systems, groups, { seed: 7, shard: { index: 1, of: 1 } }, at);
    const first = groups.map((_, at) => cell(at));
    assert.deepEqual(
      first.map(({ group }) => group.name),
      groups.map(({ name }) => name),
    );
    assert.ok(first.every(({ seed }) => seed === 7));
    const next = cell(groups.length);
    assert.equal(next.seed, 8);
    assert.equal(next.group.name, groups[0]?.name);
    assert.deepEqual(next.systems, ['paxos', 'raft']);
  });

  it('gives no seed of a group to two shards', () => {
    const seen = new Set<string>();
    for (let index = 1; index <= 4; index += 1) {
      for (let at = 0; at < 5 * groups.length; at += 1) {
        const { group, seed } = realCell(systems, groups, { seed: 1, shard: { index, of: 4 } }, at);
        assert.ok(!seen.has(`${group.name} ${seed}`));
        seen.add(`${group.name} ${seed}`);
      }
    }
    assert.equal(seen.size, 4 * 5 * groups.length);
  });

  it("estimates a cell's duration", () => {
    const group = { name: 'x', kinds: ['kill'], intensity: 'normal', seconds: 10 } as const;
    assert.equal(cellSeconds({ group, systems }, 5), 30);
  });
});
