import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { stallsAfterFaultsMs } from '#src/adapter/stepped/loop/stall-period';
import { removeStalls, withAllStalls } from '#src/batch/hunt/shrink/goroutines';

const test = { sim: { goroutines: { stalls: 0.5 } } };

describe('stalls after the faults', () => {
  it('leave time to recover, and spare checks that need a stable leader', () => {
    const spec = { sim: { shortFinalPhase: true }, recoveryTimeoutMs: 6000 };
    const changes = [
      {},
      { finalChecks: ['survivors'] },
      { recoveryTimeoutMs: 600 },
      { finalChecks: ['idle'] },
      { sim: {} },
    ];
    assert.deepEqual(
      changes.map((change) => stallsAfterFaultsMs({ ...spec, ...change }, 100)),
      [800, 800, 100, 0, 0],
    );
  });
});

describe('shrinking the stalls of an async node', () => {
  it('leaves exactly those that a failure needs, in few runs', () =>
    fc.assert(
      fc.property(fc.uniqueArray(fc.nat(255), { maxLength: 4 }), async (needed) => {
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
