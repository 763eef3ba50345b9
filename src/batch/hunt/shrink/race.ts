/**
 * Finds the test that shows a failure most often for its cost, in either world. Each run goes to
 * the contender with the highest estimate of failures per cost. While none is strong, generated
 * tests get one run each, and those that fail join the race.
 */

import { pickFields } from '#packages/core/fields';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { fixedCost, runCost } from '../generate/cost.ts';
import { calibrationRunsMax } from '../repro/calibration.ts';
import type { Contender, Fails } from './calibrate.ts';
import { withUpcoming } from './lookahead.ts';
import { type Varied, variationOf } from './variations.ts';

export interface RaceOptions<C> {
  /** The runs of earlier commands, whose seeds this race avoids. */
  readonly tried?: number;
  /** Generates a further contender from a seed. */
  readonly generate?: ((seed: number) => C) | undefined;
}

/** The test for a numbered run of a contender. */
type TestOf<C> = (contender: C, number: number) => TestSpec;

interface Entry<C> {
  /** The entry of the generator has another contender for each run. */
  readonly contenderFor: (number: number) => C;
  readonly isGenerator?: true;
  /** Failures that it is credited with. They earn it runs, but cannot make it win. */
  prior: number;
  runs: number;
  failed: number;
  spent: number;
}

const priors = { given: 0.25, generator: 1.5, generated: 0.5 };

/** This many failures win at once if they took at most this many runs. */
const strong = { failed: 3, runs: 9 };

/** This many win in any case. */
const failuresMax = 5;

/** Lets the given contenders run about twice each first. */
const generatorHandicap = 25 * fixedCost;

/** In runs. A test with many inconclusive runs would leave the replay of a fix inconclusive. */
const inconclusiveCost = 10;

const entryOf = <C>(contender: C, prior: number): Entry<C> => ({
  contenderFor: () => contender,
  prior,
  runs: 0,
  failed: 0,
  spent: 0,
});

/** The runs that follow as long as all pass. */
function* heats<C>(testOf: TestOf<C>, entries: readonly Entry<C>[], tried: number) {
  const next = (entry: Entry<C>, runs: number, before: number) => {
    // A generated test must not repeat the run for which it was chosen.
    const number = calibrationRunsMax * (1 + entries.indexOf(entry)) + tried + runs;
    const contender = entry.contenderFor(number);
    const test = testOf(contender, number);
    const spent = before + runCost(test);
    const estimate = (entry.failed + entry.prior) / spent;
    return { entry, contender, test, runs, spent, estimate };
  };
  const queue = entries.map((entry) => next(entry, entry.runs + 1, entry.spent));
  for (;;) {
    const heat = queue.reduce((a, b) => (b.estimate > a.estimate ? b : a));
    yield heat;
    queue[queue.indexOf(heat)] = next(heat.entry, heat.runs + 1, heat.spent);
  }
}

/** A single failure may be luck, so it counts only half. */
function leaderOf<C>(entries: readonly Entry<C>[]): C | undefined {
  const score = ({ failed, spent }: Entry<C>): number => (failed - 0.5) / spent;
  const failing = entries.filter(({ failed }) => failed > 0);
  return failing.toSorted((a, b) => score(b) - score(a))[0]?.contenderFor(0);
}

const hasWon = ({ failed, runs }: Entry<unknown>): boolean =>
  failed >= (runs <= strong.runs ? strong.failed : failuresMax);

/** Undefined if none failed. Once `isLate`, the leading contender wins. */
export async function race<C>(
  testOf: TestOf<C>,
  contenders: readonly C[],
  fails: Fails,
  isLate: () => boolean,
  { tried = 0, generate }: RaceOptions<C> = {},
): Promise<C | undefined> {
  const entries = contenders.map((one) => entryOf(one, priors.given));
  if (generate !== undefined) {
    const entry = { ...entryOf(undefined, priors.generator), spent: generatorHandicap };
    entries.push({ ...entry, contenderFor: generate, isGenerator: true });
  }
  for (;;) {
    for (const [heat, upcoming] of withUpcoming(heats(testOf, entries, tried))) {
      const { entry, contender, test, runs, spent } = heat;
      const isOver = isLate() && leaderOf(entries) !== undefined;
      const later = upcoming.map((one) => one.test);
      const hasFailed = isOver ? undefined : await fails(test, later);
      if (hasFailed === undefined) return leaderOf(entries);
      Object.assign(entry, { runs, spent });
      if (hasFailed === false || (hasFailed === 'inconclusive' && entry.isGenerator)) continue;
      if (hasFailed === 'inconclusive') entry.spent += inconclusiveCost * runCost(test);
      else if (entry.isGenerator) {
        entries.push(entryOf(contender, priors.generated));
        // Otherwise a contender that is no better than the average generated test ends the search.
        entry.prior += priors.generated;
      } else entry.failed += 1;
      if (hasWon(entry)) return contender;
      break;
    }
  }
}

/** The race of a simulated repro, in which each run is another variation. */
export function strongest(
  repro: Varied,
  contenders: readonly Contender[],
  fails: Fails,
  isLate: () => boolean,
  options?: RaceOptions<Contender>,
): Promise<Contender | undefined> {
  // The race states no chance, so its runs can share a costly start.
  const start = pickFields(repro.spec, ['startSeed']);
  const testOf: TestOf<Contender> = (calibration, number) => ({
    ...variationOf({ ...repro, calibration }, number),
    ...start,
  });
  return race(testOf, contenders, fails, isLate, options);
}
