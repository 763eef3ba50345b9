import assert from 'node:assert/strict';
import fc from 'fast-check';
import { comparePairs, minPairs, significanceLevel } from '#packages/core/metrics/paired';

const wins = (first: number, second: number, ties = 0): [number, number][] => [
  ...Array.from({ length: first }, (): [number, number] => [1, 2]),
  ...Array.from({ length: second }, (): [number, number] => [2, 1]),
  ...Array.from({ length: ties }, (): [number, number] => [3, 3]),
];

describe('metrics: sign test', () => {
  it('counts wins and ties, and returns the two-sided p-value', () => {
    assert.deepEqual(comparePairs(wins(6, 0)), { first: 6, second: 0, ties: 0, chance: 2 / 64 });
    assert.deepEqual(comparePairs(wins(0, 6, 4)), { first: 0, second: 6, ties: 4, chance: 2 / 64 });
    assert.equal(comparePairs(wins(7, 1)).chance, (2 * 9) / 256);
    assert.equal(comparePairs(wins(3, 3)).chance, 1);
    assert.equal(comparePairs([]).chance, 1);
  });

  it('needs minPairs pairs to reach significance', () => {
    assert.ok(comparePairs(wins(minPairs, 0)).chance <= significanceLevel);
    assert.ok(comparePairs(wins(minPairs - 1, 0)).chance > significanceLevel);
  });

  it('is symmetric, and the p-value falls as the imbalance grows', () => {
    fc.assert(
      fc.property(fc.nat(40), fc.nat(40), (a, b) => {
        const one = comparePairs(wins(a, b)).chance;
        assert.equal(one, comparePairs(wins(b, a)).chance);
        assert.ok(one > 0 && one <= 1);
        if (a > b) assert.ok(comparePairs(wins(a + 1, b)).chance <= one);
      }),
    );
  });

  it('agrees with enumerating all coin-flip outcomes', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 10 }), fc.nat(10), (n, k) => {
        const first = Math.min(n, k);
        const far = Math.abs(first - n / 2);
        let as = 0;
        for (let bits = 0; bits < 2 ** n; bits += 1) {
          const ones = bits.toString(2).replaceAll('0', '').length;
          if (Math.abs(ones - n / 2) >= far) as += 1;
        }
        assert.ok(Math.abs(comparePairs(wins(first, n - first)).chance - as / 2 ** n) < 1e-12);
      }),
    );
  });
});
