/** The distributions from which tests are drawn. */

import { independentStream, type Random, shuffle } from '#packages/core/random/random';

/**
 * Stratified sampling: returns the value at position `turn` of an endless series of shuffles of
 * `values`. So every value occurs before any repeats. Series with different names are independent.
 */
export function stratified<T>(values: readonly T[], turn: number, series: string): T {
  const random = independentStream(Math.floor(turn / values.length), `deck/${series}`);
  return shuffle(random, values)[turn % values.length] as T;
}

/** Returns the integers from 0 to `length - 1`. */
export const upTo = (length: number): number[] => Array.from({ length }, (_, i) => i);

/**
 * Draws an integer that is log-uniform between `min` and `max`, so that most are small and some are
 * large.
 */
export function logUniform(random: Random, min: number, max: number): number {
  const share = random.below(1_000_001) / 1_000_000;
  return Math.max(1, Math.round(min * (max / min) ** share));
}

/** A uniformly random integer in this range. */
export const between = (random: Random, min: number, max: number): number =>
  Math.round(min) + random.below(Math.max(1, Math.round(max - min) + 1));
