/**
 * Draws the preload of a server's episode: requests without pauses, which precede its paced ones.
 * They reach the thresholds that tests cannot lower, such as the size of a segment or of a log
 * before its compaction.
 */

import type { Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { hasLowerLimits } from './option-values.ts';
import type { Plan } from './plan.ts';
import { between, logUniform, stratified } from './sampling.ts';

/**
 * The range of the operations before a storage episode. It spans the usual sizes of batches and the
 * smallest of segments and caches. The largest cost half an episode.
 */
const storageOperations = { min: 24, max: 160 };

/** The range of every third such preload, and of all if the server's limits are at their lowest. */
const shortStorage = { min: 4, max: 16 };

/**
 * The operations that a lagging node misses, in turn. Four in five are writes, so they exceed the
 * round thresholds of 256 and 1 024 entries. They cost about two and eight other episodes.
 */
const longBacklogs = [...Array<number>(15).fill(340), 1350];

/** The range of a backlog if the server's limits are at their lowest. */
const shortBacklog = { min: 8, max: 32 };

/** A backlog is costly, so only one reorder episode in this many has a catch-up. */
const reorderedBacklogOneIn = 3;

/** The time in ms that an operation may take beside its sync. */
const operationMs = 5;

/** Returns the preload of a test whose election timeout is `t` ms, if it has one. */
export function preloadOf(
  random: Random,
  { sim }: TestSpec,
  { subject, space = {}, test, turn }: Plan,
  t: number,
): TestSpec['preload'] {
  const isLowered = hasLowerLimits(subject, space);
  const isReordered = test.episode === 'reorder' && turn % reorderedBacklogOneIn === 1;
  if (test.episode === 'catch-up' || isReordered) {
    const operations = isLowered
      ? between(random, shortBacklog.min, shortBacklog.max)
      : stratified(longBacklogs, turn, 'backlogs');
    const eachMs = operationMs + (sim?.disk.fsyncMs.mean ?? 0);
    // The lagging node may be the leader, so an election may come first.
    return { operations, ms: Math.ceil(2 * t + operations * eachMs) };
  }
  if (test.episode !== 'storage') return undefined;
  // Its crashes may leave no time for any later write, and must have something to lose.
  const { min, max } = isLowered || random.below(3) === 0 ? shortStorage : storageOperations;
  return { operations: logUniform(random, min, max), ms: t };
}
