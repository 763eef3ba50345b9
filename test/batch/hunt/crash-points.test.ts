/**
 * The order, determinism and storage of crash point tests. Runs are replaced by lists of sightings.
 */

import assert from 'node:assert/strict';
import { globSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { validateSchedule } from '#nemesis/schedule/validate';
import { stream } from '#packages/core/random/random';
import { callName } from '#packages/faulty-folder/model/calls';
import { Catalog, cheapest } from '#src/batch/hunt/crash-points/catalog';
import { crashPointSearchOf } from '#src/batch/hunt/crash-points/search';
import { costOf } from '#src/batch/hunt/generate/cost';
import { huntPlanOf, planOf } from '#src/batch/hunt/generate/plan';
import { drawTest } from '#src/batch/hunt/strategies';

const subject = { system: 'etcd', workload: 'register', nodes: 3, nemesis: ['kill'] };
const files = 'ghijklmnopqrstuv'.split('');
const seeds = (count) => Array.from({ length: count }, (_, i) => i + 1);

/** Earlier files are rarer. */
const sightingsOf = (spec) =>
  files.map((file, i) => {
    const on = { before: `write ${file}`, after: `create ${file}` };
    const faults = aimOf(spec) === file ? ['kill'] : [];
    return { name: file, on, count: i + 1, node: 'n1', ms: 900, sinceMs: 0, faults };
  });

const aimOf = ({ schedule }) => schedule.find(({ on }) => on?.before)?.on.before.at(-1);

async function searched(count, { workers = 1, verdict = 'passed', of = subject, ...options } = {}) {
  await using search = crashPointSearchOf(of, 'sim', options);
  const [queue, derived] = [seeds(count).values(), []];
  const work = async () => {
    for (const seed of queue) {
      await search.attempt(seed, async (given) => {
        if (given) derived.push(given);
        const spec = given ?? drawTest(of, seed);
        for (let turns = (seed * 7) % 11; turns > 0; turns -= 1) await nextTurn();
        return { spec, verdict: { kind: verdict }, sightings: sightingsOf(spec) };
      });
    }
  };
  await Promise.all(seeds(workers).map(work));
  return { derived, aims: derived.map(aimOf), coverage: search.coverage() };
}

describe('the crash point search', () => {
  it('tries each point before it repeats one, the rarest first', async () => {
    const { aims, coverage } = await searched(63);
    assert.deepEqual(aims.slice(0, files.length), files);
    assert.ok(coverage.every(({ covered }) => covered.includes('kill')));
  });

  it('follows every second crash with one at each other point, unless restarts are costly', async () => {
    const pointsOf = ({ schedule }) => new Set(schedule.flatMap(({ on }) => on?.before ?? []));
    const isChain = (test) => pointsOf(test).size === files.length;
    const { derived } = await searched(30);
    assert.deepEqual(derived.slice(0, 4).map(isChain), [true, false, true, false]);
    const costly = await searched(30, { of: { ...subject, hasCostlyStart: true } });
    assert.deepEqual(costly.derived.slice(0, 2).map(isChain), [false, false]);
  });

  it('derives the same tests with any number of workers', async () => {
    assert.deepEqual((await searched(30, { workers: 5 })).derived, (await searched(30)).derived);
  });

  it('uses only the allowed faults, and keeps a fixed duration', async () => {
    for (const nemesis of [['kill'], ['power-loss', 'partition'], ['kill', 'disk']]) {
      const { derived } = await searched(60, { of: { ...subject, nemesis, time: 9 } });
      const kinds = derived.flatMap(({ schedule }) => schedule.map(({ fault }) => fault.kind));
      assert.deepEqual(new Set(kinds), new Set(nemesis));
      assert.ok(derived.every(({ time }) => time === 9));
    }
    assert.equal(crashPointSearchOf({ ...subject, nemesis: ['pause'] }, 'sim', {}), undefined);
  });

  it('arms no other crash point while a node handles a failed call', async () => {
    const { derived } = await searched(120, { of: { ...subject, nemesis: ['kill', 'disk'] } });
    const arming = (isDisk) =>
      derived
        .map(({ schedule }) => schedule.map(({ sequence }) => sequence))
        .filter((all) => all.includes('second-restart') && all.includes('failed-call') === isDisk)
        .map((all) => all.includes('crash-point'));
    assert.deepEqual(new Set(arming(true)), new Set([false]));
    assert.ok(arming(false).includes(true));
  });

  it('leaves each focus its first test, and further ones until its situation is shown', async () => {
    const of = { system: 'etcd', workload: 'register' };
    const { round } = huntPlanOf(of, 'sim');
    const spec = drawTest(of, 1);
    const generatedWith = async (claims) => {
      await using search = crashPointSearchOf(of, 'sim', {});
      const generated = [];
      for (const seed of seeds(3 * round.length)) {
        await search.attempt(seed, async (given) => {
          if (!given) generated.push(planOf(of, 'sim', seed).name);
          const verdict = { kind: 'passed' };
          return { spec, verdict, facts: { claims }, sightings: sightingsOf(spec) };
        });
      }
      const foci = [...new Set(round)].filter((name) => name !== 'anything');
      assert.deepEqual(generated.slice(0, foci.length), foci);
      return generated.filter((name) => name === 'backlog').length;
    };
    assert.equal(await generatedWith([]), 3);
    const shown = { kind: 'scenario', name: 'backlog', observation: { kind: 'observed' } };
    assert.ok((await generatedWith([shown])) < 3);
  });

  it('derives nothing from a failed test', async () => {
    assert.deepEqual((await searched(14, { verdict: 'failed' })).derived, []);
  });

  it('neither lists nor aims at a directory that only one real test had', async () => {
    await using search = crashPointSearchOf(subject, 'real', {});
    const aims = [];
    for (const seed of seeds(files.length)) {
      await search.attempt(seed, async (given) => {
        aims.push(...(given?.schedule.flatMap(({ on }) => on?.before ?? []) ?? []));
        const sightings = ['wal', `group-${files[seed - 1]}`].map((name) => {
          const on = { before: `write ${name}/log`, after: 'start' };
          return { name, on, count: 1, node: 'n1', ms: 900, sinceMs: 0, faults: [] };
        });
        return { spec: given ?? drawTest(subject, seed), verdict: { kind: 'passed' }, sightings };
      });
    }
    assert.deepEqual(new Set(aims), new Set(['write wal/log']));
    assert.deepEqual(
      search.coverage().map(({ name }) => name),
      ['wal'],
    );
  });

  it('continues from a corpus, and reports a damaged file', async () => {
    using folder = mkdtempDisposableSync(`${tmpdir()}/dissent-points-`);
    const corpus = folder.path;
    const aims = [
      ...(await searched(14, { corpus })).aims,
      ...(await searched(6, { corpus })).aims,
    ];
    assert.ok(aims.length > (await searched(14)).aims.length);
    assert.deepEqual(aims, files.slice(0, aims.length));
    const [file, ...others] = globSync(`${corpus}/*/*`);
    assert.deepEqual(others, []);
    writeFileSync(file, '{');
    const troubles = [];
    await searched(1, { corpus, onTrouble: (text) => troubles.push(text) });
    assert.match(troubles.join(), /skipping a corpus file/);
  });
});

describe('the name of a disk call', () => {
  it('masks what differs between runs', () => {
    for (const [path, pattern] of [
      ['wal/000000000000000a-00000000000000ff.wal', 'wal/*.wal'],
      ['snapshots/2-31-1735689603.tmp/meta.json', 'snapshots/*.tmp/meta.json'],
      ['log17', 'log*'],
      ['.tmpXbQzRt', '.tmp*'],
      ['db/votedFor', 'db/votedFor'],
      ['S-R3F-HrIpufii/currentEpoch', 'S-R*F-*/currentEpoch'],
      ['', '.'],
    ]) {
      assert.equal(callName('fsync', path), `fsync ${pattern}`);
    }
  });

  it('is validated in a trigger', () => {
    const check = (on) => () =>
      validateSchedule([{ at: 0, on, for: 1, fault: 'kill', target: 'n1' }], {});
    assert.throws(check({ before: 'open log' }), /an operation \(create/);
    for (const on of [{ log: 'x' }, { before: 'new' }])
      assert.throws(check({ ...on, after: 'start' }), /only with a "before" that names a call/);
    assert.doesNotThrow(check({ before: 'new', count: 2 }));
    assert.throws(check({ before: 'write log', count: 2 }), /first matching call/);
  });
});

describe('the order of crash points', () => {
  const base = { nodes: 3, rate: 50, workloadOptions: {} };
  const [election, recovery] = ['elections', 'recovery'].map((focus) => ({ ...base, focus }));
  const [rare, common] = sightingsOf({ schedule: [] });

  it('postpones those that only election tests reach', () => {
    const catalog = new Catalog(['kill']);
    catalog.add(rare, election);
    catalog.add(common, recovery);
    const tried = seeds(2).map((seed) => catalog.take(stream(seed, 'aim')).point.name);
    assert.deepEqual(tried, [common.name, rare.name]);
  });

  it('begins with those that few tests reach, however often', () => {
    const catalog = new Catalog(['kill']);
    for (const sighting of [rare, rare, { ...common, count: 100 }]) catalog.add(sighting, recovery);
    assert.equal(catalog.take(stream(1, 'aim')).point.name, common.name);
  });

  it('begins with a power loss after a rename that no fsync follows', () => {
    const catalog = new Catalog(['kill', 'power-loss']);
    catalog.add({ ...rare, on: { after: 'rename wal', before: 'write wal' } }, recovery);
    assert.equal(catalog.take(stream(1, 'aim')).kind, 'power-loss');
  });

  it('prefers any other route to an election test', () => {
    const routes = [election, recovery].map((spec) => ({ spec, ms: 900 }));
    assert.equal(cheapest(routes).spec, recovery);
  });
});

describe('simulated tests of an adapter', () => {
  it('are mostly cheap, sometimes large, and name their sequences', () => {
    const tests = seeds(150)
      .map((seed) => drawTest({ system: 'etcd' }, seed))
      .filter(({ focus }) => !['elections', 'operations'].includes(focus));
    const costs = tests.map(costOf).sort((a, b) => a - b);
    const median = costs[costs.length >> 1];
    assert.ok(median < 400 && costs.at(-1) > 8 * median);
    assert.ok(tests.every(({ schedule }) => schedule.every(({ sequence }) => sequence)));
  });
});
