import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { boundRisk, estimateQuantile, minSamplesFor } from '#packages/core/metrics/quantile-bounds';

/** The binomial CDF, by dynamic programming. */
function binomialCdf(k: number, n: number, q: number): number {
  if (k < 0) return 0;
  let probabilities = [1];
  for (let trial = 0; trial < n; trial += 1) {
    probabilities = [...probabilities, 0].map(
      (own, i) => own * (1 - q) + (probabilities[i - 1] ?? 0) * q,
    );
  }
  return probabilities.slice(0, k + 1).reduce((sum, chance) => sum + chance, 0);
}

describe('metrics: confidence intervals of quantiles', () => {
  it('are the narrowest that the confidence level allows', async () => {
    const size = fc.integer({ min: 1, max: 30 });
    await fc.assert(
      fc.property(size, fc.constantFrom(0.1, 0.5, 0.9, 0.99), (n, q) => {
        const ranks = Array.from({ length: n }, (_, i) => i + 1);
        const { from, to } = estimateQuantile(ranks, q);
        const tooHigh = (rank: number): number => binomialCdf(rank - 1, n, q);
        const tooLow = (rank: number): number => 1 - tooHigh(rank);
        const low = ranks.findLast((rank) => tooHigh(rank) <= boundRisk + 1e-12) ?? null;
        const high = ranks.find((rank) => tooLow(rank) <= boundRisk + 1e-12) ?? null;
        assert.deepEqual({ from, to }, { from: low, to: high });
      }),
    );
  });

  it('need a minimum sample size for an upper bound', () => {
    assert.deepEqual([0.5, 0.9, 0.99].map(minSamplesFor), [5, 29, 299]);
    for (const q of [0.5, 0.9, 0.99]) {
      const values = Array.from({ length: minSamplesFor(q) }, (_, i) => i);
      assert.equal(estimateQuantile(values, q).to, values.at(-1));
      assert.equal(estimateQuantile(values.slice(1), q).to, null);
    }
  });
});
