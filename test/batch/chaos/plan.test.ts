import assert from 'node:assert/strict';
import { faults } from '#nemesis/index';
import { groupsOf } from '#src/batch/chaos/fault-groups';
import {
  cellSeconds,
  everything,
  huntTurns,
  planCampaign,
  planHunts,
  realCell,
  realTurns,
} from '#src/batch/chaos/plan';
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

describe('campaign: the first real runs', () => {
  it('end with calm periods, if the system has a leader', () => {
    const checksAt = (at, system) => {
      const cell = realCell(
        [system],
        groupsOf('real'),
        { seed: 7, shard: { index: 1, of: 1 } },
        at,
      );
      return specOf(cell, system).finalChecks;
    };
    assert.deepEqual(checksAt(0, 'raft'), ['idle']);
    assert.deepEqual([checksAt(1, 'raft'), checksAt(0, 'caspaxos')], [undefined, undefined]);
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

describe('campaign: turns on a scripted clock', () => {
  const systems = ['raft', 'paxos'];
  const [sim, real] = ['sim', 'real'].map((world) => ({
    systems,
    groups: groupsOf(world, faults, ['membership', 'transfer', 'upgrade']),
  }));
  const names = real.groups.map(({ name }) => name);

  /** Every hunt overruns by `overrun` seconds, and every real run by `overhead`. */
  function play(minutes: number, { overrun = 0, overhead = 7, lacking = '' } = {}) {
    const plan = planCampaign(minutes, { sim, real });
    const played = { seconds: 0, hunts: 0, turns: [] };
    for (const cell of huntTurns(plan.hunts, () => played.seconds)) {
      played.seconds += cell.seconds + overrun;
      played.hunts += 1;
    }
    const progress = {
      leftSeconds: () => 60 * minutes - played.seconds,
      overheadSeconds: () => overhead,
      lacksEvidence: ({ name }) => name === lacking,
    };
    const seeds = { seed: 1, shard: { index: 1, of: 1 } };
    for (const cell of realTurns(systems, real.groups, seeds, progress)) {
      played.seconds += cellSeconds(cell, overhead);
      played.turns.push(cell.group.name);
    }
    return played;
  }

  it('reach every group of both worlds in ten minutes, also on a slow host', () => {
    for (const slow of [{}, { overrun: 6 }, { overrun: 14, overhead: 15 }]) {
      const { seconds, hunts, turns } = play(10, slow);
      assert.deepEqual([hunts, turns.slice(0, 7)], [14, names]);
      assert.ok(seconds > 540 && seconds < 660, `${seconds} s`);
    }
  });

  it('never give a group its second before another has had its first', () => {
    for (let minutes = 0.1; minutes < 12; minutes += 0.1) {
      const first = play(minutes, { overhead: 9 }).turns.slice(0, 7);
      assert.deepEqual(first, names.slice(0, Math.max(1, first.length)));
    }
  });

  it('shorten the simulation for the first real round', () => {
    assert.deepEqual(play(5).turns, names);
  });

  it('begin the second round with a group that lacks evidence', () => {
    assert.equal(play(10, { lacking: 'operations' }).turns[7], 'operations');
  });

  it('are announced if the budget is too short for them', () => {
    const warning = (minutes, worlds = { sim, real }) => planCampaign(minutes, worlds).warning;
    assert.match(warning(2), /--minutes 2 is too short .*about 7 minutes.*inconclusive/);
    assert.equal(warning(7), undefined);
    const simulated = { sim, real: { systems, groups: [] } };
    assert.match(warning(1, simulated), /about 2 minutes.*mix all faults/);
    assert.equal(warning(2, simulated), undefined);
    assert.equal(warning(5, { sim: { ...sim, systems: [] }, real }), undefined);
  });
});
