/** The order in which a hunt runs its seeds. It changes neither their tests nor their shards. */

import type { TestSpec } from '../../run/spec/spec.ts';
import { type Shard, seedsOf } from '../run-batch.ts';
import { upTo } from './generate/deal.ts';
import { agendaOf, planOf } from './generate/plan.ts';
import type { HuntSubject } from './subject.ts';

interface SeedRange {
  readonly seed: number;
  readonly shard: Shard;
  readonly runs?: number | undefined;
}

/** The first seed of each situation, so that any hunt begins as one from seed 1 does. */
export function openingSeeds(
  subject: HuntSubject,
  world: TestSpec['world'],
  { seed, shard, runs = Infinity }: SeedRange,
): readonly number[] {
  const { round, space, loop } = agendaOf(subject, world);
  if (space === undefined || loop !== undefined) return [];
  const foci = upTo(Math.min(runs, 2 * round.length)).map(
    (offset) => planOf(subject, world, seed + offset).name,
  );
  return [...new Set(round)]
    .map((name) => foci.indexOf(name))
    .filter((offset) => offset >= 0 && offset % shard.of === shard.index - 1)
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
