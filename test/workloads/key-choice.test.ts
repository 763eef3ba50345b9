import assert from 'node:assert/strict';
import { stream } from '#packages/core/random/random';
import { chooseKey, keyDistribution } from '#workloads/key-choice';

const draws = 20_000;

/** The frequency of each key, per thousand. */
function frequencies(name: unknown, keys = 5): number[] {
  const choose = chooseKey(keyDistribution.parse(name));
  const random = stream(7, 'keys');
  const counts = Array.from({ length: keys }, () => 0);
  for (let i = 0; i < draws; i += 1) {
    const at = choose(random, keys);
    counts[at] = (counts[at] ?? Number.NaN) + 1;
  }
  return counts.map((count) => (1000 * count) / draws);
}

const near = (found: readonly number[], expected: readonly number[]): void => {
  for (const [i, share] of found.entries()) {
    assert.ok(Math.abs(share - (expected[i] ?? 0)) < 15, `${found.join()} not ${expected.join()}`);
  }
};

describe('key distributions', () => {
  it('uniform picks all keys equally often', () =>
    near(frequencies('uniform'), [200, 200, 200, 200, 200]));

  it('zipf picks the i-th key 1/i as often as the first', () =>
    near(frequencies('zipf'), [438, 219, 146, 109, 88]));

  it('hot picks the first key 90% of the time', () =>
    near(frequencies('hot'), [900, 25, 25, 25, 25]));

  it('a single key is always picked', () => {
    for (const name of keyDistribution.options) assert.deepEqual(frequencies(name, 1), [1000]);
  });

  it('zero keys and unknown distributions are rejected', () => {
    assert.throws(() => chooseKey('zipf')(stream(1, 'x'), 0), /one of 0 keys/);
    assert.equal(keyDistribution.safeParse('normal').success, false);
  });
});
