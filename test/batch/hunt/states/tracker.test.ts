/** Which tests a hunt with a corpus runs and keeps, with made-up results. */

import assert from 'node:assert/strict';
import { huntNotes } from '#reports/hunt/console';
import { noCounts } from '#src/batch/formats/hunt-result';
import { StateTracker } from '#src/batch/hunt/states/tracker';

const feature = (label, cost = 1, context = 0) => ({ label, context, cost, ms: 1 });
const seeds = (length, first = 0) => Array.from({ length }, (_, i) => first + i);

/** A test is represented by a name. */
function tracked({ stored = [], resultOf = () => ({}) }) {
  const saved = [];
  const folder = { save: (best, pending) => saved.push(...best, ...pending) };
  const run = async (tests) =>
    tests.map(({ seed, spec = `seed ${seed}` }) => ({
      spec,
      verdict: { kind: 'passed' },
      ...resultOf(seed),
    }));
  return { tracker: new StateTracker({ stored, folder, run }), saved };
}

describe('the states of a hunt', () => {
  it('keep their cheapest test that passed, the rarest first', async () => {
    const results = [
      { features: [feature('a'), feature('a', 9, 7)] },
      { features: [feature('a', 2)] },
      { features: [feature('a', 5), feature('a', 10, 7)] },
      { features: [feature('b')], verdict: { kind: 'failed' } },
      { features: [feature('c')], verdict: { kind: 'undecided' } },
    ];
    const { tracker, saved } = tracked({ resultOf: (seed) => results[seed] });
    await tracker.attempt(seeds(5));
    const { curve, ...counts } = tracker.finish();
    assert.deepEqual(saved, ['seed 0', 'seed 1']);
    assert.deepEqual(counts, { features: 2, loaded: 0, kept: 2 });
    assert.deepEqual(
      curve.map(([, states]) => states),
      [0, 2, 2],
    );
  });

  it('are limited for a program that logs random words', async () => {
    const features = [...seeds(3000).map((i) => feature(`${i}`)), feature('0', 1, 7)];
    const { tracker } = tracked({ resultOf: () => ({ features }) });
    await tracker.attempt([1]);
    assert.equal(tracker.features, 2001);
  });

  it('come from each stored test once, but never in the first seed', async () => {
    for (const first of seeds(20)) {
      const { tracker } = tracked({ stored: ['a', 'b'] });
      const ran = (await tracker.attempt(seeds(80, first))).map(({ spec }) => spec);
      assert.equal(ran[0], `seed ${first}`);
      assert.deepEqual(ran.filter((spec, i) => spec !== `seed ${first + i}`).toSorted(), [
        'a',
        'b',
      ]);
      assert.equal(tracker.finish().kept, 0);
    }
  });

  it('keep a stored test whose run was interrupted', async () => {
    const { tracker, saved } = tracked({ stored: ['a'], resultOf: () => assert.fail('stopped') });
    await assert.rejects(tracker.attempt(seeds(80)), /stopped/);
    tracker.finish();
    assert.deepEqual(saved, ['a']);
  });

  it('say whether it was still reaching new ones', () => {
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
