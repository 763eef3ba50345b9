/**
 * Finds the test that shows a failure most often for its cost, in either world. The competing tests
 * are called contenders. Each run goes to the contender with the highest estimate of failures per
 * cost, as in a multi-armed bandit. While none fails often, newly generated tests get one run each,
 * and those that fail join the race.
 */

import { pickFields } from '#packages/core/fields';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { fixedCost, runCost } from '../generate/cost.ts';
import { calibrationRunsMax } from '../repro/calibration.ts';
import type { Contender, Fails } from './calibrate.ts';
import { withUpcoming } from './lookahead.ts';
import { type Varied, variationOf } from './variations.ts';

export interface RaceOptions<C> {
  /** The number of runs of earlier commands, whose seeds this race avoids. */
  readonly tried?: number;
  /** Generates a further contender from a seed. */
  readonly generate?: ((seed: number) => C) | undefined;
}

/** The test for a numbered run of a contender. */
type TestOf<C> = (contender: C, number: number) => TestSpec;

/** The standing of one contender, or of the generator of new contenders. */
interface Entry<C> {
  /**
   * Returns the contender for a run. It is always the same, except in the entry of the generator.
   */
  readonly contenderFor: (number: number) => C;
  readonly isGenerator?: true;
  /**
   * The failures with which the entry is credited in advance. They earn it runs, but cannot make it
   * win.
   */
  prior: number;
  runs: number;
  failed: number;
  /** The total cost of the runs, in the units of `runCost`. */
  spent: number;
}

/** The initial `prior` of a given contender, of the generator and of a generated contender. */
const priors = { given: 0.25, generator: 1.5, generated: 0.5 };

/** A contender wins at once if it has this many failures within this many runs. */
const earlyWin = { failed: 3, runs: 9 };

/** A contender with this many failures wins, however many runs they took. */
const failuresMax = 5;

/** The generator's initial cost, which lets the given contenders run about twice each first. */
const generatorHandicap = 25 * fixedCost;

/**
 * The penalty for an inconclusive run, in runs. A test with many of them would leave the replay of
 * a fix inconclusive.
 */
const inconclusiveCost = 10;

const entryOf = <C>(contender: C, prior: number): Entry<C> => ({
  contenderFor: () => contender,
  prior,
  runs: 0,
  failed: 0,
  spent: 0,
});

/** Yields the runs of the race in order, assuming that all of them pass. */
function* plannedRuns<C>(testOf: TestOf<C>, entries: readonly Entry<C>[], tried: number) {
  const next = (entry: Entry<C>, runs: number, before: number) => {
    // Each entry has its own range of numbers, so that a generated test does not repeat the run for
    // which it was chosen.
    const number = calibrationRunsMax * (1 + entries.indexOf(entry)) + tried + runs;
    const contender = entry.contenderFor(number);
    const test = testOf(contender, number);
    const spent = before + runCost(test);
    const estimate = (entry.failed + entry.prior) / spent;
    return { entry, contender, test, runs, spent, estimate };
  };
  const queue = entries.map((entry) => next(entry, entry.runs + 1, entry.spent));
  for (;;) {
    const planned = queue.reduce((a, b) => (b.estimate > a.estimate ? b : a));
    yield planned;
    queue[queue.indexOf(planned)] = next(planned.entry, planned.runs + 1, planned.spent);
  }
}

/**
 * Returns the contender with the most failures per cost. Its first failure may be luck, and counts
 * only half.
 */
function leaderOf<C>(entries: readonly Entry<C>[]): C | undefined {
  const score = ({ failed, spent }: Entry<C>): number => (failed - 0.5) / spent;
  const failing = entries.filter(({ failed }) => failed > 0);
  return failing.toSorted((a, b) => score(b) - score(a))[0]?.contenderFor(0);
}

const hasWon = ({ failed, runs }: Entry<unknown>): boolean =>
  failed >= (runs <= earlyWin.runs ? earlyWin.failed : failuresMax);

/**
 * Returns the winning contender, or undefined if none failed. Once `isLate` holds, the leading
 * contender wins.
 */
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
    for (const [planned, upcoming] of withUpcoming(plannedRuns(testOf, entries, tried))) {
      const { entry, contender, test, runs, spent } = planned;
      const isOver = isLate() && leaderOf(entries) !== undefined;
      const later = upcoming.map((one) => one.test);
      const hasFailed = isOver ? undefined : await fails(test, later);
      if (hasFailed === undefined) return leaderOf(entries);
      Object.assign(entry, { runs, spent });
      if (hasFailed === false || (hasFailed === 'inconclusive' && entry.isGenerator)) continue;
      if (hasFailed === 'inconclusive') entry.spent += inconclusiveCost * runCost(test);
      else if (entry.isGenerator) {
        entries.push(entryOf(contender, priors.generated));
        // The generator gets credit too. Otherwise a contender that is no better than the average
        // generated test would end the search.
        entry.prior += priors.generated;
      } else entry.failed += 1;
      if (hasWon(entry)) return contender;
      break;
    }
  }
}

/** Runs the race for a simulated repro, in which each run is another variation. */
export function strongest(
  repro: Varied,
  contenders: readonly Contender[],
  fails: Fails,
  isLate: () => boolean,
  options?: RaceOptions<Contender>,
): Promise<Contender | undefined> {
  // The race reports no probability, so its runs may share a costly start.
  const start = pickFields(repro.spec, ['startSeed']);
  const testOf: TestOf<Contender> = (calibration, number) => ({
    ...variationOf({ ...repro, calibration }, number),
    ...start,
  });
  return race(testOf, contenders, fails, isLate, options);
}
