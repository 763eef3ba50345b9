/**
 * Steers a hunt away from failures that it has already found. A frequent bug ends most tests before
 * they reach a rarer one, so a hunt that continues past it prefers tests that lack one of its
 * traits. A trait is a workload, a cluster size or a fault kind that every occurrence had.
 */

import { independentStream, pick } from '#packages/core/random/random';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { TestFacts } from './search-coverage.ts';

/** For each frequent failure, the traits that all its tests had. */
export type Avoided = readonly (readonly string[])[];

const faultTrait = (kind: string): string => `fault ${kind}`;

const traitsOf = (
  { workload, nodes }: Pick<TestFacts, 'workload' | 'nodes'>,
  kinds: readonly string[],
): string[] => [`workload ${workload}`, `nodes ${nodes}`, ...kinds.map(faultTrait)];

/**
 * A failure is avoided once it has ended this many tests, and this fraction of all. A rarer failure
 * costs fewer tests than avoiding it would.
 */
const frequent = { tests: 3, share: 0.1 };

/** Tracks what the tests of each frequent failure have in common. */
export class Recurrences {
  /** The occurrences of each saved failure and their common traits, by the failure's seed. */
  readonly #bySeed = new Map<number, { readonly tests: number; readonly traits: string[] }>();

  /**
   * Records an occurrence of the failure that was saved under `seed`. `kinds` are the faults that
   * this occurrence may have needed.
   */
  add(seed: number, facts: TestFacts, kinds: readonly string[]): void {
    const own = traitsOf(facts, kinds);
    const { tests = 0, traits = own } = this.#bySeed.get(seed) ?? {};
    this.#bySeed.set(seed, { tests: tests + 1, traits: traits.filter((one) => own.includes(one)) });
  }

  avoidedAfter(runs: number): Avoided {
    const minTests = Math.max(frequent.tests, frequent.share * runs);
    return [...this.#bySeed.values()]
      .filter(({ tests, traits }) => tests >= minTests && traits.length > 0)
      .map(({ traits }) => traits);
  }
}

/** One test in this many is left unchanged, because other bugs may need the same traits. */
const unchangedOneIn = 3;

const redrawsMax = 6;

/**
 * Returns the planned test, or a replacement that lacks the traits of frequent failures. It depends
 * only on its arguments.
 */
export function avoiding(
  avoided: Avoided,
  planned: TestSpec,
  generate: (seed: number) => TestSpec,
): TestSpec {
  if (avoided.length === 0) return planned;
  const random = independentStream(planned.seed, 'avoidance');
  if (random.below(unchangedOneIn) === 0) return planned;
  const kindsIn = ({ schedule, episode }: TestSpec): readonly string[] =>
    episode?.faults ?? schedule.map(({ fault }) => fault.kind);
  const avoidedTraitSetsIn = (spec: TestSpec): Avoided => {
    const own = traitsOf(spec, kindsIn(spec));
    return avoided.filter((traits) => traits.every((one) => own.includes(one)));
  };
  let best = planned;
  // A test with a `startSeed` resumes a checkpoint of a started cluster. It is not replaced,
  // because another seed would need a start of its own.
  const redraws = planned.startSeed === undefined ? redrawsMax : 0;
  for (let i = 0; i < redraws && avoidedTraitSetsIn(best).length > 0; i += 1) {
    const other = generate(random.below(2 ** 30));
    if (avoidedTraitSetsIn(other).length < avoidedTraitSetsIn(best).length) best = other;
  }
  // If the best test still has all traits of a frequent failure, drop one of its fault kinds.
  const avoidedTraits = avoidedTraitSetsIn(best).flat();
  const avoidedKinds = kindsIn(best).filter((kind) => avoidedTraits.includes(faultTrait(kind)));
  if (avoidedKinds.length === 0) return best;
  const dropped = pick(random, avoidedKinds);
  // A test of stepped nodes has an episode, which lists fault kinds instead of a schedule.
  const { episode } = best;
  if (episode) {
    const faults = episode.faults.filter((kind) => kind !== dropped);
    const spares = faults.includes('membership') ? episode.spares : 0;
    return faults.length === 0 ? best : { ...best, episode: { ...episode, faults, spares } };
  }
  const schedule = best.schedule.filter(({ fault }) => fault.kind !== dropped);
  if (schedule.length === 0) return best;
  return { ...best, schedule, nemesis: best.nemesis.filter((kind) => kind !== dropped) };
}
