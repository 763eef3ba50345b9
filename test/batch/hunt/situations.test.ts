import assert from 'node:assert/strict';
import { huntSummary } from '#reports/hunt/console';
import { noCounts } from '#src/batch/formats/hunt-result';
import { isStartCostly } from '#src/batch/hunt/costly-start';
import { withHeldMessages } from '#src/batch/hunt/generate/added-faults';
import { omittedKinds } from '#src/batch/hunt/generate/declared';
import { electionSpace } from '#src/batch/hunt/generate/election-test';
import { huntPlanOf, planOf } from '#src/batch/hunt/generate/plan';
import { episodesOf } from '#src/batch/hunt/generate/server-episodes';
import { openingSeeds, seedsInOrder } from '#src/batch/hunt/job-order';
import { eachCounted, factsOf, searchSpace } from '#src/batch/hunt/search-coverage';
import { requiredClaims } from '#src/batch/hunt/situations/claims';
import { isElectionLayout } from '#src/batch/hunt/situations/situation';
import { drawTest, strategyOf } from '#src/batch/hunt/strategies';
import { addSystem } from '#src/systems/index';
import { huntReportText } from '#test/support/hunt-report';

const seeds = (count, from = 1) => Array.from({ length: count }, (_, i) => from + i);

function register(name, fields, probed = {}) {
  addSystem({ name, command: () => ['kv'], connect: () => ({}), ...fields }, `${name}.ts`);
  return { system: name, systemFile: `${name}.ts`, stringWorkloads: ['register'], ...probed };
}

describe('the situations of a hunt', () => {
  const call = async () => [];
  const operations = { leads: call, members: call, add: call, remove: call, transfer: call };
  const hunt = { faults: ['disk', 'clock', 'power-loss'] };
  const ownOperations = ['delete', 'add', 'append', 'acquire'];
  let full = {};
  before(() => {
    const maintenance = { snapshot: call };
    full = register('full', { ...operations, maintenance, hunt }, { ownOperations });
  });

  it('each have a test before any has a second, and in every round', () => {
    const required = [...new Set(huntPlanOf(full, 'sim').round)];
    const plannedOf = (...range) => seeds(...range).map((seed) => planOf(full, 'sim', seed).name);
    assert.equal(required.length, 30);
    assert.deepEqual(plannedOf(required.length), required);
    const { length } = huntPlanOf(full, 'sim').round;
    for (const from of [0, 117, 2 ** 40])
      assert.deepEqual(new Set(plannedOf(length, from)), new Set(required));
    for (const from of seeds(length, 1000)) {
      const names = plannedOf(16, from);
      assert.ok(new Set(names).size >= 7 && names.includes('elections'), names.join());
    }
  });

  const firstSeeds = [0, 1, 24, 1000, 2 ** 40];

  function orderOf(subject, seed, runs, index = 1, of = 1) {
    const range = { seed, runs, shard: { index, of } };
    return [...seedsInOrder(openingSeeds(subject, 'sim', range), range)];
  }

  const othersOf = (subject) =>
    [...new Set(huntPlanOf(subject, 'sim').round)].filter((name) => !isElectionLayout(name));

  it('alternate with election tests from any seed, if the hunt has no episodes', () => {
    const costly = { ...full, hasCostlyStart: true };
    const others = othersOf(costly);
    for (const from of firstSeeds) {
      const opening = orderOf(costly, from, 200).slice(0, 2 * others.length);
      const names = opening.map((seed) => planOf(costly, 'sim', seed).name);
      assert.deepEqual(
        names.map((name) => isElectionLayout(name) || name),
        others.flatMap((name) => [name, true]),
      );
      const entries = opening.flatMap((seed) => drawTest(costly, seed).schedule);
      assert.ok(entries.every(({ sequence }) => sequence !== 'random-faults'));
    }
  });

  it('each get a test before the hunt has run three episodes for each', () => {
    const others = othersOf(full);
    for (const from of firstSeeds) {
      const order = orderOf(full, from, 200);
      const names = order.map((seed) => planOf(full, 'sim', seed).name);
      const opening = order.slice(0, Math.max(...others.map((name) => names.indexOf(name))));
      const { length } = opening.flatMap((seed) => episodesOf(full, seed));
      assert.ok(length > 2 * others.length && length < 3 * others.length, String(length));
    }
  });

  it('come first with their own faults, unless the hunt has no episodes', () => {
    const firstOf = (subject) => planOf(subject, 'sim', orderOf(subject, 1000, 200)[0]).name;
    assert.deepEqual([full, { ...full, nodes: 1 }].map(firstOf), ['torn-writes', 'recovery']);
  });

  it('wait for three searches after the first test', () => {
    for (const from of firstSeeds) {
      const opening = orderOf(full, from, 200).slice(0, 5);
      const counts = opening.map((seed) => episodesOf(full, seed).length);
      assert.deepEqual(counts, [0, 5, 5, 5, 0]);
    }
  });

  it('leave each seed to exactly one shard', () => {
    for (const from of firstSeeds)
      for (const runs of [1, 10, 200]) {
        const all = [1, 2, 3].flatMap((index) => orderOf(full, from, runs, index, 3));
        assert.deepEqual(
          all.sort((a, b) => a - b),
          seeds(runs, from),
        );
      }
  });

  it('give a third of the election and operation tests a declared `add` or `append`', () => {
    const shareOf = (subject) => {
      const used = seeds(200)
        .filter((seed) => isElectionLayout(planOf(subject, 'sim', seed).name))
        .map((seed) => drawTest(subject, seed).workload);
      return used.filter((name) => ['counter', 'set-full'].includes(name)).length / used.length;
    };
    const share = shareOf(full);
    assert.ok(share > 0.15 && share < 0.55, String(share));
    assert.equal(shareOf({ ...full, ownOperations: [] }), 0);
  });

  it('use the disk profile `posix` in one test of a round, unless the user has chosen one', () => {
    const strictOf = (subject) =>
      seeds(28)
        .map((seed) => drawTest(subject, seed))
        .flatMap(({ diskProfile, focus }) => (diskProfile === 'posix' ? focus : []));
    assert.deepEqual(strictOf(full), ['directory-sync']);
    assert.deepEqual(strictOf({ ...full, diskProfile: 'ext4' }), []);
  });

  it('hold messages across a restart and a timeout, and release them in the workload', () => {
    const kill = { at: 5000, for: 10, fault: { kind: 'kill' }, target: 'n2' };
    const test = { ...drawTest(full, 1), time: 20, schedule: [kill] };
    const heldWith = (kinds, seed) =>
      withHeldMessages({ ...test, seed }, electionSpace(test, full, kinds)).schedule;
    for (const seed of seeds(10)) {
      const [hold, ...others] = heldWith(['kill', 'partition'], seed);
      assert.deepEqual([hold.target, hold.fault.style, others], ['n2', 'hold', [kill]]);
      const endMs = hold.at + hold.for;
      assert.ok(hold.at < kill.at && endMs >= kill.at + test.opTimeoutMs && endMs < 20_000);
    }
    assert.deepEqual(heldWith(['kill'], 1), [kill]);
    const swarm = seeds(200).filter((seed) => !isElectionLayout(planOf(full, 'sim', seed).name));
    assert.ok(
      swarm.some((seed) => drawTest(full, seed).schedule.some((one) => one.fault.connections)),
    );
  });

  it('join one test of each block, whatever its situation', () => {
    const plans = seeds(1600).map((seed) => planOf(full, 'sim', seed));
    const joined = plans.filter((plan) => plan.has('failover'));
    assert.deepEqual(
      joined.map(({ turn }) => turn >> 2),
      seeds(400, 0),
    );
    assert.ok(new Set(joined.map(({ name }) => name)).size > 20);
  });

  for (const hasCostlyStart of [false, true]) {
    it(`use every option value and limit early (shared start: ${hasCostlyStart})`, () => {
      const space = { options: { a: [1, 2, 3], b: [4, 5, 6] }, limits: { c: [7, 8] } };
      const fields = { options: { a: 1, b: 4, c: 7 }, defaults: { nodes: 1 }, hunt: space };
      const subject = register('options', fields, { hasCostlyStart });
      for (const from of [1, 1030]) {
        const tests = seeds(24, from).map((seed) => drawTest(subject, seed));
        const usual = tests.filter((one) => 'startSeed' in one === hasCostlyStart);
        const values = usual.flatMap(({ systemOptions: { a, b, c } }) => [a, b, c]);
        assert.deepEqual(new Set(values), new Set(seeds(8)));
        assert.ok(new Set(usual.map(({ startSeed }) => startSeed)).size <= 4);
      }
    });
  }

  it('share a start that computes, unless the adapter decides', () => {
    const notes = [];
    const isShared = (sharedStart, startCpuMs) =>
      isStartCostly(register('slow', { hunt: { sharedStart } }), { startCpuMs }, (note) =>
        notes.push(note),
      );
    assert.deepEqual(
      [isShared(undefined, 9), isShared(true, 9), isShared(false, 5000)],
      [false, true, false],
    );
    assert.deepEqual(notes, []);
    assert.equal(isShared(undefined, 5000), true);
    assert.match(notes.join(), /hunt.sharedStart: true/);
  });

  it('include the procedures that a server declares, and say how to declare the others', () => {
    const procedures = ['scale-up', 'scale-down', 'replacement', 'rolling-upgrade'];
    const remediesOf = (name, fields) => {
      const { round, unmet } = huntPlanOf(register(name, fields), 'sim');
      return procedures.map((one) => (round.includes(one) ? 'tested' : unmet.get(one))).join('|');
    };
    const all = { ...operations, replace: true, options: { build: 1 }, upgrade: { build: 2 } };
    assert.equal(remediesOf('all', all), 'tested|tested|tested|tested');
    assert.match(
      remediesOf('some', operations),
      /^tested.tested.add `replace: true`.*add `upgrade`/,
    );
    assert.match(remediesOf('none', { leads: call }), /^(add `members: [^|]*.){3}add `upgrade`/);
    assert.throws(() => register('alone', { replace: true }), /replace needs `add` and `remove`/);
  });

  it('do not count for being planned', () => {
    const outcome = { verdict: { kind: 'passed' }, history: [], claims: [] };
    for (const seed of seeds(28))
      assert.deepEqual(factsOf({ spec: drawTest(full, seed), outcome }, full).claims, []);
  });

  it('lead a short summary while they are untested, with their remedies', () => {
    const subject = register('bare', { leads: call, hunt }, { ownOperations: [] });
    const resultWith = (more) => ({
      ...noCounts,
      valid: true,
      seconds: 1,
      seedsPerSecond: 1,
      claims: [...requiredClaims(subject, 'sim'), ...more],
      tested: eachCounted(searchSpace(subject, strategyOf('bare', 'sim')), 0),
      omittedFaults: omittedKinds(subject, 'sim'),
    });
    assert.match(huntSummary(resultWith([]))[2], /^not tested/);
    const report = huntReportText(resultWith([]));
    assert.match(report, /`add`.*`append`.*`delete`.*: declare|`delete`.*`append`.*: declare/);
    assert.match(report, /a completed shutdown: .* within 30 s/);
    const missed = (cause) => ({
      kind: 'invariant',
      name: 'x',
      observation: { kind: 'missed', cause },
    });
    const long = huntSummary(resultWith(seeds(40).map(missed)));
    assert.equal(long.length, 7);
    assert.match(long.join(), /not tested \(\d+ more in the report\):.*,tested:/);
  });
});
