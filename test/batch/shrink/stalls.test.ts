import assert from 'node:assert/strict';
import fc from 'fast-check';
import { removeStalls, withAllStalls } from '#src/batch/hunt/shrink/goroutines';

const test = { sim: { goroutines: { stalls: 0.5 } } };

describe('shrinking the stalls of an async node', () => {
  it('leaves exactly those that a failure needs, in few runs', () =>
    fc.assert(
      fc.asyncProperty(fc.uniqueArray(fc.nat(255), { maxLength: 4 }), async (needed) => {
        let [left, runs] = [undefined, 0];
        await removeStalls(test, async ({ sim: { goroutines } }) => {
          const groups = goroutines.stalls === 0 ? [] : goroutines.groups;
          const fails = needed.every((group) => groups.includes(group));
          if (fails) left = groups;
          runs += 1;
          return fails;
        });
        assert.deepEqual(
          left,
          needed.toSorted((a, b) => a - b),
        );
        assert.ok(runs <= 1 + 17 * needed.length);
      }),
    ));

  it('is undone for a variation', () => {
    assert.deepEqual(withAllStalls({ sim: { goroutines: { stalls: 0.5, groups: [7] } } }), test);
  });
});
