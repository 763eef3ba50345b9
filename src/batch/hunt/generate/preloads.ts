/**
 * Draws the preload of a server's episode: requests without pauses, which precede its paced ones.
 * They reach the thresholds that tests cannot lower, such as the size of a segment or of a log
 * before its compaction.
 */

import type { Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { hasLowerLimits } from './option-values.ts';
import type { Plan } from './plan.ts';
import { between, logUniform } from './sampling.ts';

/**
 * The range of the operations before a storage episode. It spans the usual sizes of batches and the
 * smallest of segments and caches. The largest cost half an episode.
 */
const storageOperations = { min: 24, max: 160 };

/**
 * The operations that a lagging node misses, by weight. Four in five are writes, so they exceed the
 * round thresholds of 100, 256 and 1 024 entries. The largest cost about six episodes.
 */
const backlogs = [
  [140, 2],
  [330, 5],
  [1300, 1],
] as const;

/** The range of that backlog if the server's limits are at their lowest. */
const shortBacklog = { min: 8, max: 32 };

/** The time in ms that a backlog allows for each operation, which is about two syncs. */
const msPerOperation = 10;

/** Returns the preload of a test whose election timeout is `t` ms, if it has one. */
export function preloadOf(random: Random, plan: Plan, t: number): TestSpec['preload'] {
  const { subject, space = {}, test } = plan;
  const isLowered = hasLowerLimits(subject, space);
  if (test.episode === 'catch-up') {
    const operations = isLowered
      ? between(random, shortBacklog.min, shortBacklog.max)
      : weighted(random, backlogs);
    // The lagging node may be the leader, so an election may come first.
    return { operations, ms: 2 * t + operations * msPerOperation };
  }
  if (test.episode !== 'storage' || isLowered || random.below(3) === 0) return undefined;
  return { operations: logUniform(random, storageOperations.min, storageOperations.max), ms: t };
}
