/** The YAML adapter of a Maelstrom node. `test/integration/matrix` runs its commands. */

import assert from 'node:assert/strict';
import { planRounds } from '#src/batch/compare/compare';
import { declaredSpace, toleratedKinds } from '#src/batch/hunt/generate/declared';
import { requiredClaims } from '#src/batch/hunt/situations/claims';
import { hasUnknownLeader } from '#src/batch/unknown-leader';
import { buildSpec } from '#src/run/spec/build-spec';
import { addMaelstrom, systems } from '#src/systems/index';

function add(fields: object = {}, node: object = {}): string {
  const maelstrom = { command: 'node raft.js', durable: true, ...node };
  return addMaelstrom({ name: 'mine', maelstrom, ...fields }, 'mine.yaml', 'mine.yaml').name;
}

const planOf = (...names: string[]) =>
  planRounds({ systems: names, rounds: 1, seed: 1, world: 'sim', nemesis: ['all'], time: 200 });

describe('the adapter of a Maelstrom node', () => {
  it('is refused with the field that is wrong', () => {
    assert.throws(() => add({ maelstrom: null }), /maelstrom is/);
    assert.throws(() => add({}, { command: undefined }), /maelstrom.command is missing/);
    assert.throws(() => add({}, { workload: 'kv' }), /workload is "kv"; allowed: lin-kv/);
    assert.throws(() => add({ hunt: { options: { batch: [1] } } }), /batch is no option/);
    assert.throws(() => add({ name: 'maelstrom' }), /name of a built-in system/);
    assert.throws(
      () => buildSpec({ system: add({ options: { duplicates: 2 } }) }, 1),
      /duplicates/,
    );
  });

  it('decides which faults and options a hunt uses', () => {
    const crashes = (system: string) =>
      toleratedKinds({ system }, 'sim').filter((kind) => /kill|power/.test(kind));
    assert.deepEqual(crashes(add()).sort(), ['kill', 'power-loss']);
    assert.deepEqual(crashes(add({ excludeFaults: ['kill'] })), []);
    assert.deepEqual(crashes(add({}, { durable: false })), []);
    const { options } = declaredSpace({ system: add({ options: { duplicates: 0 } }) });
    assert.deepEqual(Object.keys(options), ['latency', 'latencyDistribution', 'reordered']);
  });

  it("is not advised to declare a server's requests", () => {
    const events = { leader: 'leads (?<term>\\d+)', snapshot: 'installed (?<index>\\d+)' };
    const advice = JSON.stringify(requiredClaims({ system: add({ events }) }, 'sim'));
    assert.match(advice, /snapshot threshold/);
    assert.doesNotMatch(advice, /POST|server|client|maxValueSize/);
  });

  it('gets the load and the faults of a built-in algorithm, in either order', () => {
    add({ events: { leader: 'leads (?<term>\\d+)' } });
    for (const order of [
      ['mine', 'paxos'],
      ['paxos', 'mine'],
    ]) {
      const { specs, names } = planOf(...order);
      const [mine, paxos] = specs[0].toSorted((a, b) => a.system.localeCompare(b.system));
      assert.deepEqual([names, mine.workload, paxos.workload], [order, 'lin-kv', 'register']);
      assert.equal(mine.workloadOptions['dedicatedReaders'], false);
      assert.deepEqual(mine.schedule, paxos.schedule);
      assert.ok(mine.schedule.every(({ fault }) => mine.nemesis.includes(fault.kind)));
      assert.ok(!hasUnknownLeader(mine) && mine.schedule.some(({ target }) => target === 'leader'));
    }
  });

  it('is compared under at least one partition that cuts links with traffic', () => {
    add({ events: { leader: 'leads (?<term>\\d+)' } });
    const request = { rounds: 1, world: 'sim', nemesis: ['partition', 'pause'], time: 5 };
    const shapesFor = (names) =>
      Array.from(
        { length: 40 },
        (_, seed) => planRounds({ ...request, systems: names, seed }).first,
      )
        .map(({ schedule }) => schedule.flatMap(({ fault }) => fault.shape ?? []))
        .filter((shapes) => shapes.every((one) => /bridge|graph|ring/.test(one)));
    assert.ok(shapesFor(['raft', 'paxos']).length > 0);
    assert.deepEqual(shapesFor(['paxos', 'mine']), []);
  });

  it('is not advised to log the leaders of a single-decree Paxos', () => {
    const missingFor = (workload) =>
      systems
        .get(add({}, { workload }))
        .events({})
        .missing.map(({ key }) => key);
    assert.ok(missingFor('lin-kv').includes('leader'));
    assert.ok(!missingFor('consensus').includes('leader'));
  });

  it('is not needed for a short name in a comparison', () => {
    const names = ['maelstrom:bin=a.js', 'maelstrom:bin=a.js,latency=5'];
    assert.deepEqual(planOf(...names).names, names);
  });
});
