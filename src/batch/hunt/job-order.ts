/**
 * Orders a hunt's seeds so that common bugs are found early, and divides them into jobs for the
 * workers. Neither changes the test or the shard of a seed.
 *
 * A shard is the part of the seeds that one of several machines runs. Each seed's test aims at one
 * situation, such as a shutdown or a full disk, and a round is one cycle of seeds through all
 * situations.
 */

import type { TestSpec } from '../../run/spec/spec.ts';
import { type Shard, seedsOf } from '../run-batch.ts';
import { huntPlanOf, planOf } from './generate/plan.ts';
import { upTo } from './generate/sampling.ts';
import { hasEpisodes } from './generate/server-episodes.ts';
import { isElectionLayout } from './situations/situation.ts';
import { type SituationName, situations } from './situations/table.ts';
import { strategyOf } from './strategies.ts';
import type { HuntSubject } from './subject.ts';

interface SeedRange {
  readonly seed: number;
  readonly shard: Shard;
  readonly runs?: number | undefined;
}

/**
 * Whether a test has the sequence `random-faults`, which makes it a poor opening test: it reaches
 * rare overlaps, but seldom the few elections that a common bug needs.
 */
const hasRandomFaults = ({ schedule }: TestSpec): boolean =>
  schedule.some(({ sequence }) => sequence === 'random-faults');

/** Returns the items with the next of `others` after the first, and then after every `nth`. */
const interspersed = <T>(items: readonly T[], others: Iterator<T, undefined>, nth: number): T[] =>
  items.flatMap((one, i) => {
    const other = i % nth === 0 ? others.next().value : undefined;
    return other === undefined ? [one] : [one, other];
  });

/**
 * The number of searches that follow the first test. With the next one they cover about a whole
 * cycle, so that even a short hunt tries every kind of episode.
 */
const leadingSearches = 3;

/**
 * Returns the seeds that run first: the earliest seed of each situation, so that a hunt from any
 * seed soon tries every situation. They alternate with election and operation tests, which find
 * most protocol bugs.
 */
export function openingSeeds(
  subject: HuntSubject,
  world: TestSpec['world'],
  { seed, shard, runs = Infinity }: SeedRange,
): readonly number[] {
  const { round, space, loop } = huntPlanOf(subject, world);
  // Built-in algorithms have no `space`, and stepped nodes have a `loop`. Both run in seed order.
  if (space === undefined || loop !== undefined) return [];
  const nameOf = (one: number): SituationName => planOf(subject, world, one).name;
  const seeds = upTo(Math.min(runs, 2 * round.length)).map((offset) => seed + offset);
  const names = seeds.map(nameOf);
  const isInShard = (one: number): boolean => (one - seed) % shard.of === shard.index - 1;
  const elections = seeds.values().filter((one) => isInShard(one) && isElectionLayout(nameOf(one)));
  const firstOfEach = [...new Set(round)]
    .filter((name) => names.includes(name) && !isElectionLayout(name))
    .map((name) => seed + names.indexOf(name))
    .filter(isInShard);
  if (world === 'real' || !hasEpisodes(subject)) {
    const strategy = strategyOf(subject.system, world);
    const suitable = elections.filter((one) => !hasRandomFaults(strategy.generate(subject, one)));
    return interspersed(firstOfEach, suitable, 1);
  }
  // Episodes have the crashes and partitions of most situations, but not a situation's own faults.
  const hasOwnFaults = (one: number): number => Number('faults' in situations[nameOf(one)]);
  const ordered = firstOfEach.toSorted((a, b) => hasOwnFaults(b) - hasOwnFaults(a));
  // A search costs several tests. None is skipped, because consecutive ones complement each other.
  const searches = [...elections];
  return [
    ...ordered.splice(0, 1),
    ...searches.splice(0, leadingSearches),
    ...interspersed(ordered, searches.values(), 2),
  ];
}

/** Yields every seed of the range once, beginning with those in `first`. */
export function* seedsInOrder(
  first: readonly number[],
  { seed, shard, runs }: SeedRange,
): Generator<number, undefined> {
  const early = new Set(first);
  yield* early;
  for (const one of seedsOf(seed, shard, runs)) if (!early.has(one)) yield one;
}

/**
 * This many first tests each get a job of their own. Most bugs fail one of them, and that failure
 * should not wait for the rest of a job.
 */
const earlyTests = 24;

/**
 * Jobs grow as a hunt goes on, because the stored result of each takes a kilobyte and a hunt may
 * last all night.
 */
const jobSizeAfter = (tests: number): number => Math.min(256, 4 + Math.floor(tests / 200));

/**
 * The seeds that one worker runs in order: a single seed, or an ascending range of the shard's
 * seeds.
 */
export type SeedJob = readonly number[];

export const jobName = (seeds: SeedJob): string => `seeds ${seeds[0]} to ${seeds.at(-1)}`;

/** Returns the seeds of a stored job, for a hunt with this many shards. */
export function seedsOfJob(name: string, shards: number): number[] {
  const [, first, last] = /^seeds (\d+) to (\d+)$/.exec(name) ?? [];
  const runs = Number(last) - Number(first) + 1;
  return [...seedsOf(Number(first), { index: 1, of: shards }, runs)];
}

export interface JobOrder extends SeedRange {
  /** The seeds that run before the others, each in a job of its own. */
  readonly opening?: readonly number[];
  /** Whether a test costs so little that a job should have several. */
  readonly areTestsCheap: boolean;
  /** The seeds that a resumed hunt has already run. */
  readonly finished: ReadonlySet<number>;
}

/** Yields the jobs of a hunt, which together have each unfinished seed once. */
export function* jobsOf(order: JobOrder): Generator<SeedJob, undefined> {
  const { opening = [], areTestsCheap, finished } = order;
  const singleTestJobs = areTestsCheap ? Math.max(earlyTests, opening.length) : Infinity;
  let job: number[] = [];
  let tests = 0;
  for (const seed of seedsInOrder(opening, order)) {
    tests += 1;
    if (finished.has(seed)) continue;
    job.push(seed);
    if (tests > singleTestJobs && job.length < jobSizeAfter(tests)) continue;
    yield job;
    job = [];
  }
  if (job.length > 0) yield job;
}
