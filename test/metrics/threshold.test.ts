import assert from 'node:assert/strict';
import { type Answer, findThreshold } from '#packages/core/metrics/threshold';
import { fraction, stream } from '#packages/core/random/random';

/** Runs `runs` adaptive trials, each at the current estimate. */
function search(runs: number, isBeyond: (at: number) => boolean): ReturnType<typeof findThreshold> {
  const trials: Answer[] = [];
  for (let i = 0; i < runs; i += 1) {
    const at = Math.min(1, Math.max(0, findThreshold(trials).value));
    trials.push({ at, isBeyond: isBeyond(at) });
  }
  return findThreshold(trials);
}

describe('metrics: threshold search', () => {
  it('converges in a few trials without noise', () => {
    for (const actual of [0.03, 0.31, 0.5, 0.77, 0.96]) {
      const { value, from, to } = search(12, (at) => at > actual);
      assert.ok(Math.abs(value - actual) < 0.02, `${value}, not ${actual}`);
      assert.ok(from <= actual && actual <= to);
    }
  });

  it('has about 90% interval coverage with noisy trials', () => {
    const random = stream(1, 'threshold');
    const covered = Array.from({ length: 60 }, () => {
      const actual = fraction(random);
      const chance = (at: number): number => 0.02 + 0.96 / (1 + Math.exp((actual - at) / 0.02));
      const { from, to } = search(16, (at) => fraction(random) < chance(at));
      return from <= actual && actual <= to;
    }).filter(Boolean);
    assert.ok(covered.length >= 52, `${covered.length} of 60`);
  });

  it('can estimate a threshold outside the tested range', () => {
    assert.ok(search(8, () => false).value >= 1);
    assert.ok(search(8, () => true).value <= 0);
  });
});
