/**
 * A frequent bug ends most tests before they reach a rarer one. So a hunt that continues past it
 * turns to tests that lack something that all its occurrences had.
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

/** A rarer failure costs fewer tests than avoiding it would. */
const frequent = { tests: 3, share: 0.1 };

/** Tracks what the tests of each frequent failure have in common. */
export class Recurrences {
  /** By the seed of a saved failure. */
  readonly #bySeed = new Map<number, { readonly tests: number; readonly traits: string[] }>();

  /** `kinds`: the faults that this occurrence may have needed. */
  add(seed: number, facts: TestFacts, kinds: readonly string[]): void {
    const own = traitsOf(facts, kinds);
    const { tests = 0, traits = own } = this.#bySeed.get(seed) ?? {};
    this.#bySeed.set(seed, { tests: tests + 1, traits: traits.filter((one) => own.includes(one)) });
  }

  avoidedAfter(runs: number): Avoided {
    const least = Math.max(frequent.tests, frequent.share * runs);
    return [...this.#bySeed.values()]
      .filter(({ tests, traits }) => tests >= least && traits.length > 0)
      .map(({ traits }) => traits);
  }
}

/** Other bugs may need the same traits. */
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
  const risksOf = (spec: TestSpec): Avoided => {
    const own = traitsOf(spec, kindsIn(spec));
    return avoided.filter((traits) => traits.every((one) => own.includes(one)));
  };
  let best = planned;
  // Another seed would not share a costly start.
  const redraws = planned.startSeed === undefined ? redrawsMax : 0;
  for (let i = 0; i < redraws && risksOf(best).length > 0; i += 1) {
    const other = generate(random.below(2 ** 30));
    if (risksOf(other).length < risksOf(best).length) best = other;
  }
  const risky = risksOf(best).flat();
  const needed = kindsIn(best).filter((kind) => risky.includes(faultTrait(kind)));
  if (needed.length === 0) return best;
  const dropped = pick(random, needed);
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
