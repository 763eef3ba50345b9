/** The election tests of a hunt, the time scale that it measures for them, and its summary. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { independentStream } from '#packages/core/random/random';
import { huntResultSchema, merge } from '#src/batch/formats/hunt-result';
import { electionTimeoutFor, isUnsafe } from '#src/batch/hunt/election-timeout';
import { place } from '#src/batch/hunt/generate/compose';
import { electionSpace } from '#src/batch/hunt/generate/election-test';
import { familyOf } from '#src/batch/hunt/generate/sequences';
import { hunt } from '#src/batch/hunt/hunt';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { searchSpace } from '#src/batch/hunt/search-coverage';
import { withFewerFaults } from '#src/batch/hunt/shrink/fewer-faults';
import { drawTest, strategyOf } from '#src/batch/hunt/strategies';
import { simulate } from '#src/run/execute/simulate';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { refuseUnobservable } from '#src/run/triggers/observable';
import { addSystem } from '#src/systems/index';
import { huntReportText } from '#test/support/hunt-report';
import { useWarmWorker } from '#test/support/warm-worker';

const testsOf = (subject, world = 'sim', count = 120) =>
  Array.from({ length: count }, (_, i) =>
    strategyOf(subject.system, world).generate(subject, i + 1),
  );
const electionTests = (...args) => testsOf(...args).filter(({ focus }) => focus === 'elections');
const entriesOf = (tests) => tests.flatMap(({ schedule }) => schedule);

describe('election tests', () => {
  useWarmWorker();
  before(async () => {
    await loadSystemFile('test/protocol/fixtures/elect.yaml');
    await loadSystemFile('examples/systems/kv.yaml');
    addSystem({ name: 'opaque', command: () => ['kv'], connect: () => ({}) }, 'opaque.ts');
  });

  for (const world of ['sim', 'real']) {
    it(`use only the events and targets that a system offers (${world})`, () => {
      for (const [subject, events] of [
        [{ system: 'elect' }, ['becomeLeader', 'voteGranted']],
        [{ system: 'kv' }, ['becomeLeader']],
        [{ system: 'opaque' }, []],
        [{ system: 'maelstrom', systemOptions: { bin: './node' } }, []],
      ]) {
        const tests = electionTests(subject, world);
        const share = world === 'sim' ? 0.5 : 0.25;
        assert.ok(tests.length / 120 > share, `${tests.length} of 120`);
        for (const spec of tests) refuseUnobservable(spec);
        const entries = entriesOf(tests);
        assert.deepEqual(new Set(entries.flatMap(({ on }) => on?.event ?? [])), new Set(events));
        assert.equal(
          entries.some(({ target }) => target === 'leader'),
          events.length > 0,
        );
        const hasSockets = world === 'sim' && subject.system !== 'maelstrom';
        assert.equal(
          entries.some(({ fault }) => fault.connections),
          hasSockets,
        );
      }
    });
  }

  it('leave most seeds to the storage of a system with disk faults and maintenance', () => {
    assert.equal(electionTests({ system: 'etcd' }, 'sim', 44).length, 3);
    assert.equal(electionTests({ system: 'elect' }, 'sim', 51).length, 28);
  });

  it('occur in each of two shards', () => {
    for (const system of ['etcd', 'elect']) {
      const shards = electionTests({ system }, 'sim', 60).map(({ seed }) => seed % 2);
      assert.equal(new Set(shards).size, 2, system);
    }
  });

  it('contest the first commit of the leader, even if a follower logs it first', () => {
    const events = { leader: /leads (?<term>\d+)/, apply: /applied (?<index>\d+) (?<value>.+)/ };
    addSystem(
      { name: 'applies', command: () => ['kv'], connect: () => ({}), events },
      'applies.ts',
    );
    const entries = entriesOf(electionTests({ system: 'applies' }));
    const targets = entries.filter(({ on }) => on?.event === 'apply').map(({ target }) => target);
    assert.deepEqual(new Set(targets), new Set(['leader']));
  });

  it('have fewer sequences if the election timeout is long', () => {
    const sequencesAt = (electionTimeoutMs) =>
      electionTests({ system: 'opaque', electionTimeoutMs }, 'sim', 30).map(
        ({ schedule }) => new Set(schedule.flatMap(({ sequence }) => sequence ?? [])).size,
      );
    assert.ok(Math.max(...sequencesAt(1000)) > 2);
    assert.equal(Math.max(...sequencesAt(10_000)), 1);
  });

  it('have only random faults in some short tests, each with a subset of the kinds', () => {
    const isRandom = ({ sequence }) => sequence === 'random-faults';
    const all = electionTests({ system: 'elect', electionTimeoutMs: 500 });
    const tests = all.filter(({ schedule }) => schedule.some(isRandom));
    assert.ok(tests.length > all.length / 5 && tests.length < all.length / 2);
    for (const { schedule, time } of tests)
      assert.ok(time <= 8 && schedule.slice(1).every(isRandom));
    // The others have the turn of a longer check.
    const brief = tests.filter(({ finalChecks }) =>
      /^(survivors,)?replication(,failover)?$/.test(finalChecks.join()),
    );
    assert.ok(brief.length > 0.7 * tests.length, `${brief.length} of ${tests.length}`);
    const restarts = tests.map(
      ({ schedule }) => schedule.filter(({ fault }) => /kill|power-loss/.test(fault.kind)).length,
    );
    assert.ok(Math.min(...restarts) === 0 && Math.max(...restarts) > 8, String(restarts));
  });

  it('keep two voters through random membership changes', () => {
    const removals = entriesOf(testsOf({ system: 'etcd' }, 'sim', 300)).filter(
      ({ sequence, fault }) => sequence === 'random-operations' && fault.change === 'remove',
    );
    assert.ok(removals.length > 5);
    assert.ok(removals.every(({ fault }) => fault.overlap && fault.minMembers === 2));
  });

  it('compare the voters before a change, unless it overlaps or a member is to lag', () => {
    const changes = entriesOf(testsOf({ system: 'etcd' }, 'sim', 300)).filter(
      ({ fault }) => fault.ifAgreed,
    );
    assert.ok(changes.length > 0);
    assert.ok(
      changes.every(({ fault, sequence }) => !fault.overlap && sequence !== 'missed-change'),
    );
  });

  it('vary the contention on the keys of Maelstrom nodes', () => {
    const subject = { system: 'maelstrom', systemOptions: { bin: './node' }, workload: 'lin-kv' };
    const keys = electionTests(subject).map(({ workloadOptions }) => workloadOptions.activeKeys);
    assert.deepEqual(new Set(keys), new Set([1, 2, 4, 12]));
  });

  it('need three nodes and partitions, and use no other kinds than the allowed ones', () => {
    assert.deepEqual(electionTests({ system: 'kv', nodes: 2 }, 'sim', 6), []);
    assert.deepEqual(electionTests({ system: 'kv', nemesis: ['kill'] }, 'sim', 6), []);
    const entries = entriesOf(electionTests({ system: 'elect', nemesis: ['partition'] }));
    assert.deepEqual(new Set(entries.map(({ fault }) => fault.kind)), new Set(['partition']));
  });

  it('depose the leader during the operations that a system tolerates', () => {
    const subject = { system: 'etcd' };
    const space = electionSpace(drawTest(subject, 4), subject, [
      'partition',
      'transfer',
      'membership',
    ]);
    const random = independentStream(1, 'test');
    const entries = Array.from({ length: 20 }).flatMap((_, i) =>
      place('interrupted-operation', random, {
        ...space,
        anchor: { at: i * 1e5, target: 'leader' },
      }),
    );
    const operations = entries.filter(({ fault }) => /transfer|membership/.test(fault.kind));
    assert.equal(new Set(operations.map(({ fault }) => fault.kind)).size, 2);
    for (const operation of operations) {
      const later = entries.slice(entries.indexOf(operation) + 1);
      const { at } = later.find(({ target }) => target === 'leader');
      // An operation is pending for as long as its node is unreachable.
      const cut = entries
        .slice(0, entries.indexOf(operation))
        .findLast(({ sequence }) => sequence === operation.sequence);
      const pending = cut?.target === operation.target ? cut : operation;
      assert.ok(at < pending.at + pending.for);
    }
  });

  it("have more operation tests for a user's system than for a shipped one, with final checks", () => {
    const parts = { command: () => ['kv'], connect: () => ({}), leads: async () => true };
    addSystem(
      { name: 'moves', ...parts, transfer: async () => {}, tolerates: 'minority' },
      'moves.ts',
    );
    const [own, shipped] = ['moves', 'etcd'].map((system) =>
      testsOf({ system }, 'sim', 44).filter(({ focus }) => focus === 'operations'),
    );
    assert.ok(own.length >= 7 && shipped.length === 1);
    assert.ok(own.every(({ finalChecks }) => finalChecks.includes('transfers')));
  });

  it('promote a learner while it is cut off, if the system can demote', () => {
    const done = async () => {};
    const parts = { command: () => ['kv'], connect: () => ({}), leads: async () => true };
    const changes = { ...parts, members: async () => [], add: done, remove: done };
    addSystem({ name: 'removes', ...changes }, 'removes.ts');
    addSystem({ name: 'demotes', ...changes, demote: done, promote: done }, 'demotes.ts');
    const [none, [demotion, cut, promotion]] = ['removes', 'demotes'].map((system) =>
      entriesOf(testsOf({ system })).filter(({ sequence }) => sequence === 'missed-promotion'),
    );
    assert.deepEqual(none, []);
    assert.deepEqual([demotion.fault.change, promotion.fault.change], ['demote', 'restore']);
    assert.equal(cut.target, demotion.target);
    assert.ok(promotion.at > cut.at && promotion.at < cut.at + cut.for);
  });

  it('find a vote that is not persisted, and pass the correct program', async () => {
    const subject = { system: 'elect', workload: 'register', nodes: 3, rate: 1 };
    const verdictOf = async (spec, mode) =>
      (await runSimulated({ ...spec, systemOptions: { mode } }, { by: ['invariant'] })).verdict;
    const isAimed = ({ schedule }) => !schedule.some((one) => one.sequence === 'random-faults');
    for (const spec of electionTests(subject, 'sim', 300).filter(isAimed)) {
      if ((await verdictOf(spec, 'forgets')).by !== 'invariant') continue;
      return assert.notEqual((await verdictOf(spec, 'correct')).by, 'invariant');
    }
    assert.fail('no test found it');
  });

  it('shrink a long succession of leaders to a short one that still unfolds', async () => {
    const subject = { system: 'elect', workload: 'register', nodes: 3, nemesis: ['partition'] };
    const long = electionTests(subject).find(({ schedule }) =>
      schedule.every(({ on }, i) => (on?.count ?? 0) === i),
    );
    assert.ok(long.schedule.length > 10);
    const short = withFewerFaults({ ...long, operations: [] }, undefined, 0)
      .take(10)
      .find(({ schedule }) => schedule.length === 3);
    const faultsOf = (schedule) => schedule.map(({ fault, until }) => [fault, until]);
    assert.deepEqual(faultsOf(short.schedule), faultsOf(long.schedule.slice(-3)));
    assert.ok(short.time < long.time / 2);
    const { faults } = await simulate(short);
    assert.deepEqual(new Set(faults.map(({ outcome }) => outcome.kind)), new Set(['installed']));
  });

  it('let every second client outwait a fault', async () => {
    const schedule = [{ at: 500, for: 2000, target: 'all', fault: 'pause' }];
    const request = { system: 'kv', world: 'sim', nodes: 3, clients: 4, rate: 20, time: 4 };
    const spec = buildSpec({ ...request, opTimeoutMs: 300, schedule }, 1);
    const { history } = await simulate({ ...spec, longOpTimeoutMs: 3000 });
    const timedOut = history.filter(({ error, time }) => time < 2.5e9 && /no response/.test(error));
    assert.deepEqual(new Set(timedOut.map(({ process }) => process % 4)), new Set([0, 2]));
  });

  it('can restart the voters without a deposed leader', async () => {
    const on = { event: 'becomeLeader' };
    const schedule = [
      { at: 100, for: 2500, target: 'leader', fault: 'partition' },
      { at: 100, for: 1, on, target: 'followers', except: 'faulty', fault: 'kill' },
    ];
    const spec = buildSpec(
      { system: 'elect', world: 'sim', nodes: 3, rate: 1, time: 3, schedule },
      1,
    );
    const { faults } = await simulate(spec);
    assert.deepEqual(
      faults.map(({ resolved }) => resolved),
      [['n1'], ['n3']],
    );
  });

  it('count every sequence that fits towards the coverage', () => {
    const { sequences } = searchSpace({ system: 'elect' }, strategyOf('elect', 'sim'));
    const expected = [...familyOf('election'), ...familyOf('crash-point'), 'long-outage'];
    assert.deepEqual(
      expected.filter((name) => !sequences.includes(name)),
      ['interrupted-operation'],
    );
    assert.ok(!sequences.includes('crash-in-maintenance'));
  });

  it('are summarized with their elections and invariants, also across shards', async () => {
    using out = mkdtempDisposableSync(`${tmpdir()}/dissent-elections-`);
    const request = {
      system: 'elect',
      workload: 'register',
      nodes: 3,
      rate: 1,
      time: 3,
      seed: electionTests({ system: 'elect' })[0].seed,
      runs: 2,
    };
    const limits = { workers: 1, shrinkBudgetMs: 0, out: out.path };
    const result = await hunt({ ...request, ...limits, shard: { index: 1, of: 2 } });
    const [{ focus, elections }] = result.seeds;
    assert.ok(focus === 'elections' && elections > 0);
    const parts = [1, 2].map((index) => ({
      file: `${index}`,
      result: huntResultSchema.parse({ ...result, shard: { index, of: 2 } }),
    }));
    const summary = huntReportText(merge(parts).merged);
    assert.match(summary, new RegExp(`elections: ${elections}.0 per test.* of 2 tests`));
    assert.match(summary, /election timeout: 300 ms, as declared/);
    assert.match(summary, /^invariant election-safety\ntested$/m);
    assert.match(summary, /NOT checked: state-machine-safety.*; add to events +apply: '/);
  });
});

describe('the election timeout of a system that declares none', () => {
  const measured = (system, systemOptions) => {
    const like = { ...drawTest({ system }, 1), systemOptions: {} };
    const run = async (spec) => (await simulate(spec)).history;
    return electionTimeoutFor({ system, systemOptions }, like, run);
  };

  for (const electionTimeoutMs of [200, 1000, 4000]) {
    it(`is measured within a factor of 1.5: ${electionTimeoutMs} ms`, async () => {
      const { ms, source } = await measured('raft', {
        electionTimeoutMs,
        heartbeatMs: electionTimeoutMs / 5,
      });
      assert.equal(source, 'measured');
      assert.ok(Math.max(ms / electionTimeoutMs, electionTimeoutMs / ms) <= 1.5, `${ms} ms`);
    });
  }

  it('is measured with the guarantee, the options and a cluster size of the hunt', async () => {
    const options = { options: { cache: true }, hunt: { options: { cache: [false] }, nodes: [5] } };
    addSystem({ name: 'weak', command: () => ['kv'], connect: () => ({}), ...options }, 'weak.ts');
    const subject = { system: 'weak', workload: 'register', consistencyModels: ['eventual'] };
    const specs = [];
    await electionTimeoutFor(subject, drawTest(subject, 1), async (spec) => {
      specs.push([spec.consistencyModels, spec.systemOptions.cache, spec.nodes]);
      return [];
    });
    assert.deepEqual(specs, [[['eventual'], false, 5]]);
  });

  it('is measured in a run whose timeouts count only beside a safety violation', () => {
    const failed = (...symptoms) => ({ kind: 'failed', symptoms });
    const slow = [{ by: 'liveness' }, { by: 'checker', name: 'availability' }];
    assert.equal(isUnsafe(failed(...slow)), false);
    assert.equal(isUnsafe(failed(...slow, { by: 'checker', name: 'linearizable' })), true);
  });

  it('is assumed if no isolation interrupts the writes', async () => {
    assert.equal((await measured('caspaxos', {})).source, 'assumed');
  });
});
