/** Key distributions: which of the active keys an operation uses. */

import { z } from 'zod';
import { fraction, type Random } from '#packages/core/random/random';
import { partitionPoint } from '#packages/core/search';

/**
 * `uniform`: equally likely. `zipf`: the i-th key has weight 1/i. `hot`: the first key gets 90 % of
 * the operations.
 */
export const keyDistribution = z.enum(['uniform', 'zipf', 'hot']);
export type KeyDistribution = z.infer<typeof keyDistribution>;

const hotShare = 0.9;

/** Returns an index from 0 to count - 1. Throws RangeError for a count below 1. */
export type ChooseKey = (random: Random, count: number) => number;

/** The harmonic numbers H(1) to H(count), cached by count. */
const harmonicSums = new Map<number, Float64Array>();

function sumsUpTo(count: number): Float64Array {
  const known = harmonicSums.get(count);
  if (known !== undefined) return known;
  const sums = new Float64Array(count);
  let sum = 0;
  for (let i = 0; i < count; i += 1) {
    sum += 1 / (i + 1);
    sums[i] = sum;
  }
  harmonicSums.set(count, sums);
  return sums;
}

/** Inverse transform sampling, by binary search. */
function zipf(random: Random, count: number): number {
  const sums = sumsUpTo(count);
  const drawn = fraction(random) * (sums[count - 1] as number);
  return partitionPoint(count - 1, (at) => (sums[at] as number) <= drawn);
}

const choices: Readonly<Record<KeyDistribution, ChooseKey>> = {
  uniform: (random, count) => random.below(count),
  zipf,
  hot: (random, count) =>
    count === 1 || fraction(random) < hotShare ? 0 : 1 + random.below(count - 1),
};

export function chooseKey(distribution: KeyDistribution = 'uniform'): ChooseKey {
  const choose = choices[distribution];
  return (random, count) => {
    if (count < 1) throw new RangeError(`cannot choose one of ${count} keys; there must be one`);
    return choose(random, count);
  };
}
