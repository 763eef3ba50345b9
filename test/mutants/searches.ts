/** The search strategies with which a mutant can be hunted, by name. */

import { drawDenseTest } from '#src/batch/hunt/builtin/dense';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import type { HuntSubject } from '#src/batch/hunt/subject';
import type { Verdict } from '#src/run/analyze/verdict';
import type { TestSpec } from '#src/run/spec/spec';
import type { SearchRequest } from './search-request.ts';

/** One test that a search has run. */
export interface Trial {
  readonly verdict: Verdict;
  /** If the test also fails without the mutant, the search starts again at the next seed. */
  readonly seed: number;
  /**
   * Required unless it is the first test of a search from `seed`: a failure is replayed without the
   * mutant.
   */
  readonly spec?: TestSpec;
}

/** Yields tests indefinitely. The caller enforces the budget. */
export type Search = (subject: HuntSubject, request: SearchRequest) => AsyncGenerator<Trial, void>;

export const searches: Readonly<Record<string, Search>> = {
  /** `dissent hunt`. */
  async *blind(subject, { seed: first, by }) {
    for (let seed = first; ; seed += 1) {
      const { verdict } = await runSimulated(drawTest(subject, seed), { by });
      yield { verdict, seed };
    }
  },
  /** `dissent hunt` without its triggered faults, to measure what they contribute. */
  async *timed(subject, { seed: first, by }) {
    for (let seed = first; ; seed += 1) {
      const drawn = drawTest(subject, seed);
      const spec = { ...drawn, schedule: drawn.schedule.filter(({ on }) => on === undefined) };
      const { verdict } = await runSimulated(spec, { by });
      yield { verdict, seed, spec };
    }
  },
  /** Only its dense tests. */
  async *dense(subject, { seed: first, by }) {
    for (let seed = first; ; seed += 1) {
      const { verdict } = await runSimulated(drawDenseTest(subject, seed), { by });
      yield { verdict, seed };
    }
  },
};

export const trialsOf: Search = async function* (subject, request) {
  const { search = 'blind', spec, seed, by } = request;
  if (spec !== undefined) {
    const { verdict } = await runSimulated(spec, { by });
    yield { verdict, seed, spec };
    return;
  }
  const run = searches[search];
  if (run === undefined) throw new RangeError(`unknown search ${JSON.stringify(search)}`);
  yield* run(subject, request);
};
