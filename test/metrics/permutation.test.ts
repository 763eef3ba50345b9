import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { permutationTest } from '#packages/core/metrics/permutation';
import { fraction, stream } from '#packages/core/random/random';

/** All subsets of `count` indices: the possible assignments of runs to the first system. */
function combinations(size: number, count: number, from = 0): number[][] {
  if (count === 0) return [[]];
  const out: number[][] = [];
  for (let first = from; first <= size - count; first += 1) {
    for (const rest of combinations(size, count - 1, first + 1)) out.push([first, ...rest]);
  }
  return out;
}

/** Textbook Welch's t, with a floor on the standard error. */
function t(metric: readonly number[], own: readonly number[]): number {
  const first = own.map((index) => metric[index] as number);
  const second = metric.filter((_, index) => !own.includes(index));
  const mean = (of: readonly number[]) => of.reduce((sum, one) => sum + one, 0) / of.length;
  const error = (of: readonly number[]) =>
    of.reduce((sum, one) => sum + (one - mean(of)) ** 2, 0) / (of.length - 1) / of.length;
  const floor = 0.01 * (Math.abs(mean(first)) + Math.abs(mean(second)));
  return (
    Math.abs(mean(first) - mean(second)) / Math.sqrt(error(first) + error(second) + floor ** 2)
  );
}

/** Up to four metrics over eight runs. Small integers produce ties, as counts do. */
const anyMetrics = fc.array(
  fc.array(fc.oneof(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 1000 })), {
    minLength: 8,
    maxLength: 8,
  }),
  { minLength: 1, maxLength: 4 },
);

describe('metrics: permutation test', () => {
  it('agrees with the p-value from enumerating every relabelling', async () => {
    await fc.assert(
      fc.property(anyMetrics, (all) => {
        const own = [0, 1, 2, 3];
        const largest = combinations(8, 4).map((one) =>
          Math.max(...all.map((metric) => t(metric, one))),
        );
        const { tested } = permutationTest(
          all.map((metric) => Float64Array.from(metric)),
          4,
          0.05,
        );
        for (const [i, metric] of all.entries()) {
          const seen = t(metric, own);
          const share = largest.filter((one) => one >= seen * (1 - 1e-9)).length / largest.length;
          assert.ok(Math.abs((tested[i]?.chance ?? 0) - share) < 1e-9);
        }
      }),
      { numRuns: 30 },
    );
  });

  it('controls the family-wise error rate over 20 metrics', () => {
    const random = stream(7, 'alike');
    const trials = 300;
    let found = 0;
    for (let trial = 0; trial < trials; trial += 1) {
      const all = Array.from({ length: 20 }, () =>
        Float64Array.from({ length: 10 }, () => 100 + 50 * fraction(random) ** 3),
      );
      const { tested, critical } = permutationTest(all, 5, 0.05);
      const isSignificant = tested.some(
        ({ difference, standardError }) => Math.abs(difference) > critical * standardError,
      );
      if (isSignificant) found += 1;
    }
    assert.ok(found / trials < 0.08, `${found} of ${trials}`);
  });

  it('finds nothing significant with too few runs', () => {
    const apart = Float64Array.from([1, 1, 1, 900, 900, 900]);
    assert.equal(permutationTest([apart], 3, 0.05).critical, Infinity);
    const fewestRuns = (level: number) =>
      [2, 3, 4, 5, 6].find((runs) => {
        const values = Float64Array.from({ length: 2 * runs }, (_, i) => i);
        return permutationTest([values], runs, level).critical < Infinity;
      });
    assert.deepEqual([fewestRuns(0.1), fewestRuns(0.05), fewestRuns(0.01)], [3, 4, 5]);
  });
});
