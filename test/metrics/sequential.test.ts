import assert from 'node:assert/strict';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { wholeRun } from '#packages/core/metrics/episodes';
import { levelShareAt, looks, stoppingAt } from '#packages/core/metrics/sequential';

describe('a sequential comparison', () => {
  const run = (lostMs) => [{ fault: wholeRun, role: 'all', figures: { lostMs }, atLeast: {} }];
  const stopping = (a, b, hasTime = true) => {
    const rounds = a.map((ms, i) => ({ a: run(ms), b: run(b[i]) }));
    return stoppingAt(a.length, hasTime, (share) => compareEpisodes(rounds, {}, share));
  };

  it('spends exactly its level, at whichever look it ends', () => {
    for (const [at, last] of looks.entries()) {
      const earlier = looks.slice(0, at).reduce((sum, look) => sum + levelShareAt(look, false), 0);
      assert.ok(Math.abs(earlier + levelShareAt(last, true) - 1) < 1e-9);
    }
  });

  it('stops at a clear difference, and at one that is known to be small', () => {
    const decided = { reason: 'decided', levelShare: 0.2 };
    assert.deepEqual(stopping([400, 410, 420], [2000, 2010, 2020]), decided);
    assert.deepEqual(stopping([4000, 4010, 4020], [4020, 4000, 4030]), decided);
  });

  it('goes on where a single look would have found a difference', () => {
    const [a, b] = [
      [400, 500, 600],
      [750, 850, 950],
    ];
    assert.equal(stopping(a, b), undefined);
    assert.deepEqual(stopping(a, b, false), { reason: 'decided', levelShare: 1 });
  });

  it('says that its budget ended it with a difference undecided', () => {
    assert.equal(stopping([400, 900, 1400], [500, 1000, 1500], false).reason, 'budget');
  });
});
