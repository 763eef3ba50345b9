/** Which tests a guided hunt runs, with made-up results. */

import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { huntNotes } from '#reports/hunt/console';
import { noCounts } from '#src/batch/formats/hunt-result';
import { Guide } from '#src/batch/hunt/guided/guide';
import { drawTest } from '#src/batch/hunt/strategies';
import { addSystem } from '#src/systems/index';

const subject = { system: 'guided' };
const feature = (label, ms = 100) => ({ label, context: 0, cost: 1, ms });
const failed = { kind: 'failed', symptoms: [{ by: 'checker', signature: 'stale read' }] };

/** `resultOf` gets a test, and its number among those of its seed. */
async function search({
  workers = 3,
  turnsOf = () => 1,
  resultOf = () => ({}),
  schedule = [],
} = {}) {
  const generated = { ...drawTest(subject, 3), schedule };
  const ran = [];
  const run = (tests) =>
    Array.fromAsync(tests, async (test) => {
      const { seed, spec = { ...generated, seed } } = test;
      for (let left = turnsOf(seed); left > 0; left -= 1) await turn();
      ran[seed] = [...(ran[seed] ?? []), spec];
      const features = [feature(`event ${spec.seed}`)];
      return {
        seed,
        spec,
        verdict: { kind: 'passed' },
        features,
        ...resultOf(test, ran[seed].length),
      };
    });
  const guide = new Guide({ subject, stored: [], run });
  const attempts = [];
  let next = 0;
  const work = async () => {
    while (next < 80) attempts.push(...(await guide.attempt([next++, next++])));
  };
  await Promise.all(Array.from({ length: workers }, work));
  const branched = ran.filter(([first], seed) => first.seed !== seed);
  return { ran, branched, attempts, guidance: await guide.finish() };
}

describe('the guide of a hunt', () => {
  before(() => {
    const parts = { command: () => ['kv'], connect: () => ({}), leads: async () => true };
    addSystem({ name: 'guided', ...parts, tolerates: 'minority' }, 'guided.ts');
  });

  it('runs the same tests with any number of workers, whichever finishes first', async () => {
    const { ran, branched, guidance } = await search();
    assert.ok(branched.length > 2);
    assert.deepEqual((await search({ turnsOf: (seed) => (seed * 7) % 23 })).ran, ran);
    assert.deepEqual((await search({ workers: 1 })).ran, ran);
    assert.deepEqual([guidance.curve[0], guidance.curve.at(-1)[1]], [[0, 0], 80 - branched.length]);
  });

  it('spends final outages only on a branch that reached a new state', async () => {
    const checksOf = ({ branched }) => branched.flat().flatMap(({ finalChecks }) => finalChecks);
    assert.deepEqual(new Set(checksOf(await search())), new Set(['replication']));
    const resultOf = ({ seed }, nth) => nth === 2 && { features: [feature(`new ${seed}`, 101)] };
    const [specs] = (await search({ resultOf })).branched;
    assert.equal(specs.length, 5);
    assert.deepEqual(specs[4].schedule, specs[1].schedule);
    assert.match(specs[4].finalChecks.join(), /pauses|isolation|failover/);
  });

  for (const verdict of [failed, { kind: 'undecided', reason: 'too hard' }]) {
    it(`counts a seed as ${verdict.kind} if one of its branches is`, async () => {
      const resultOf = (_, nth) => nth === 2 && { verdict };
      const { attempts, branched } = await search({ resultOf, workers: 1 });
      assert.ok(branched.length > 0);
      assert.deepEqual(
        attempts.filter((one) => one.verdict === verdict).map(({ spec }) => spec),
        branched.map((specs) => specs[1]),
      );
    });
  }

  it('does not branch from a failed test, or after a disk error', async () => {
    assert.deepEqual((await search({ resultOf: () => ({ verdict: failed }) })).branched, []);
    const error = (at) => [{ at, for: 1, target: 'n1', fault: { kind: 'disk', mode: 'error' } }];
    assert.deepEqual((await search({ schedule: error(50) })).branched, []);
    assert.notDeepEqual((await search({ schedule: error(150) })).branched, []);
  });

  it('says whether the hunt was still reaching new states', () => {
    const notesOf = (before, runs = 50) => {
      const curve = [
        [0, 0],
        [70, before],
        [100, 900],
      ];
      return huntNotes({
        ...noCounts,
        runs,
        guidance: [{ features: 900, loaded: 0, kept: 5, curve }],
      }).join();
    };
    assert.match(notesOf(800), /^900 states reached, 100 of them .*a longer one would reach more;/);
    assert.match(notesOf(895), /5 of them .*levelled off/);
    assert.match(notesOf(895, 3), /^900 states reached;/);
  });
});
