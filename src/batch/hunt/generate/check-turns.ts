/** Gives each final check a turn among the seeds, so that no range of 100 seeds lacks one. */

import type { TestSpec } from '../../../run/spec/spec.ts';
import type { HuntSubject } from '../subject.ts';
import type { Strategy } from './strategy.ts';

/** A check that some tests of every hunt must have. */
export interface Turn {
  /** A turn begins at this seed, and then after `every` seeds. It lasts until a test fits. */
  readonly at: number;
  readonly every?: number;
  readonly fits: (spec: TestSpec) => boolean;
  readonly add: (spec: TestSpec) => TestSpec;
}

/** Any 100 seeds then contain the first 26 of a turn. */
const usualPeriod = 75;

/**
 * Wraps a generator so that the first test that fits a turn gets its check. Earlier tests are
 * generated again to find it, because a plan depends only on its seed.
 */
export function withTurns(
  generate: Strategy['generate'],
  turnsOf: (subject: HuntSubject) => readonly Turn[],
): Strategy['generate'] {
  // Seeds usually come in order, so the tests of the last call spare most of that work.
  const last = new WeakMap<HuntSubject, ReadonlyMap<number, TestSpec>>();
  return (subject, seed) => {
    const own = generate(subject, seed);
    const tests = new Map([[seed, own]]);
    function testOf(earlier: number): TestSpec {
      const spec =
        tests.get(earlier) ?? last.get(subject)?.get(earlier) ?? generate(subject, earlier);
      tests.set(earlier, spec);
      return spec;
    }
    function isDue({ at, every = usualPeriod, fits }: Turn): boolean {
      if (seed < at || !fits(own)) return false;
      const start = seed - ((seed - at) % every);
      for (let earlier = seed - 1; earlier >= start; earlier -= 1)
        if (fits(testOf(earlier))) return false;
      return true;
    }
    const due = turnsOf(subject).filter(isDue);
    last.set(subject, tests);
    return due.reduce((spec, { add }) => add(spec), own);
  };
}
