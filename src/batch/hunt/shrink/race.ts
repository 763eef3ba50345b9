/**
 * Finds the test whose variations show a failure most often for their cost. Each run goes to the
 * contender with the highest estimate of failures per cost. While none is strong, generated tests
 * get one run each, and those that fail join the race.
 */

import { fixedCost, runCost } from '../generate/cost.ts';
import { calibrationRunsMax } from '../repro/calibration.ts';
import type { Contender, Fails } from './calibrate.ts';
import { withUpcoming } from './lookahead.ts';
import { type Varied, variationOf } from './variations.ts';

export interface RaceOptions {
  /** The runs of earlier commands, whose seeds this race avoids. */
  readonly tried?: number;
  /** Generates a further contender from a seed. */
  readonly generate?: ((seed: number) => Contender) | undefined;
}

interface Entry {
  /** The entry of the generator has another contender for each run. */
  readonly contenderFor: (number: number) => Contender;
  readonly isGenerator?: true;
  /** Failures that it is credited with before its first run. */
  readonly prior: number;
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

const entryOf = (contender: Contender, prior: number): Entry => ({
  contenderFor: () => contender,
  prior,
  runs: 0,
  failed: 0,
  spent: 0,
});

/** The runs that follow as long as all pass. */
function* heats(repro: Varied, entries: readonly Entry[], tried: number) {
  const next = (entry: Entry, runs: number, before: number) => {
    // A generated test must not repeat the run for which it was chosen.
    const number = calibrationRunsMax * (1 + entries.indexOf(entry)) + tried + runs;
    const calibration = entry.contenderFor(number);
    const test = variationOf({ ...repro, calibration }, number);
    const spent = before + runCost(test);
    const estimate = (entry.failed + entry.prior) / spent;
    return { entry, calibration, test, runs, spent, estimate };
  };
  const queue = entries.map((entry) => next(entry, entry.runs + 1, entry.spent));
  for (;;) {
    const heat = queue.reduce((a, b) => (b.estimate > a.estimate ? b : a));
    yield heat;
    queue[queue.indexOf(heat)] = next(heat.entry, heat.runs + 1, heat.spent);
  }
}

/** A single failure may be luck, so it counts only half. */
function leaderOf(entries: readonly Entry[]): Contender | undefined {
  const score = ({ failed, spent }: Entry): number => (failed - 0.5) / spent;
  const failing = entries.filter(({ failed }) => failed > 0);
  return failing.toSorted((a, b) => score(b) - score(a))[0]?.contenderFor(0);
}

const hasWon = ({ failed, runs }: Entry): boolean =>
  failed >= (runs <= strong.runs ? strong.failed : failuresMax);

/** Undefined if none failed. Once `isLate`, the leading contender wins. */
export async function strongest(
  repro: Varied,
  contenders: readonly Contender[],
  fails: Fails,
  isLate: () => boolean,
  { tried = 0, generate }: RaceOptions = {},
): Promise<Contender | undefined> {
  const entries = contenders.map((one) => entryOf(one, priors.given));
  if (generate !== undefined) {
    const entry = { ...entryOf({}, priors.generator), spent: generatorHandicap };
    entries.push({ ...entry, contenderFor: generate, isGenerator: true });
  }
  for (;;) {
    for (const [heat, upcoming] of withUpcoming(heats(repro, entries, tried))) {
      const { entry, calibration, test, runs, spent } = heat;
      const isOver = isLate() && leaderOf(entries) !== undefined;
      const later = upcoming.map((one) => one.test);
      const hasFailed = isOver ? undefined : await fails(test, later);
      if (hasFailed === undefined) return leaderOf(entries);
      Object.assign(entry, { runs, spent });
      if (hasFailed === false || (hasFailed === 'inconclusive' && entry.isGenerator)) continue;
      if (hasFailed === 'inconclusive') entry.spent += inconclusiveCost * runCost(test);
      else if (entry.isGenerator) entries.push(entryOf(calibration, priors.generated));
      else entry.failed += 1;
      if (hasWon(entry)) return calibration;
      break;
    }
  }
}
