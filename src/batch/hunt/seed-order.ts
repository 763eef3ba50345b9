/** The order in which a hunt runs its seeds. It changes neither their tests nor their shards. */

import type { TestSpec } from '../../run/spec/spec.ts';
import { type Shard, seedsOf } from '../run-batch.ts';
import { huntPlanOf, planOf } from './generate/plan.ts';
import { upTo } from './generate/sampling.ts';
import { isElectionLayout } from './situations/situation.ts';
import { strategyOf } from './strategies.ts';
import type { HuntSubject } from './subject.ts';

interface SeedRange {
  readonly seed: number;
  readonly shard: Shard;
  readonly runs?: number | undefined;
}

/** Random faults reach rare overlaps, but seldom the few elections that a common bug needs. */
const isPostponed = ({ schedule }: TestSpec): boolean =>
  schedule.some(({ sequence }) => sequence === 'random-faults');

/**
 * The first seed of each situation, so that a hunt from any seed begins broadly. They alternate
 * with election and operation tests, which find most protocol bugs.
 */
export function openingSeeds(
  subject: HuntSubject,
  world: TestSpec['world'],
  { seed, shard, runs = Infinity }: SeedRange,
): readonly number[] {
  const { round, space, loop } = huntPlanOf(subject, world);
  if (space === undefined || loop !== undefined) return [];
  const names = upTo(Math.min(runs, 2 * round.length)).map(
    (offset) => planOf(subject, world, seed + offset).name,
  );
  const isOwn = (offset: number): boolean => offset % shard.of === shard.index - 1;
  const strategy = strategyOf(subject.system, world);
  const elections = names
    .keys()
    .filter((offset) => isOwn(offset) && isElectionLayout(names[offset]))
    .filter((offset) => !isPostponed(strategy.generate(subject, seed + offset)));
  return [...new Set(round)]
    .filter((name) => names.includes(name) && !isElectionLayout(name))
    .map((name) => names.indexOf(name))
    .filter(isOwn)
    .flatMap((offset) => [offset, elections.next().value ?? []].flat())
    .map((offset) => seed + offset);
}

/** Every seed of the range once, beginning with `first`. */
export function* seedsInOrder(
  first: readonly number[],
  { seed, shard, runs }: SeedRange,
): Generator<number, undefined> {
  const early = new Set(first);
  yield* early;
  for (const one of seedsOf(seed, shard, runs)) if (!early.has(one)) yield one;
}
