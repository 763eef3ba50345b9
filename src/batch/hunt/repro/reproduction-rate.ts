/**
 * Computes how much a passing replay proves, given how often the repro failed when it was found.
 *
 * A miss is a replay in which all runs pass although the bug remains.
 */

export interface Rate {
  readonly runs: number;
  readonly failed: number;
}

/** The accepted probability that a replay passes although the bug remains. */
const missAccepted = 0.05;

/** The most real runs of a replay by default. More would take too long. */
const defaultAttemptsMax = 20;

/**
 * Returns the probability that this many runs all pass although nothing was fixed. A few runs say
 * little about the true rate, so this averages over its posterior from a uniform prior (a
 * beta-binomial distribution).
 */
export function missProbability({ runs, failed }: Rate, passes: number): number {
  let probability = 1;
  for (let i = 0; i < passes; i += 1) probability *= (runs - failed + 1 + i) / (runs + 2 + i);
  return probability;
}

/**
 * Whether this many passes bring the probability of a miss down to `miss`. Tolerates the rounding
 * of a product that equals the bound.
 */
export const isProven = (rate: Rate, passes: number, miss = missAccepted): boolean =>
  missProbability(rate, passes) <= miss + 1e-9;

/** The fewest passes that bring the probability of a miss down to `miss`. */
export function passesNeeded(rate: Rate, miss = missAccepted): number {
  let [tooFew, enough] = [0, 1];
  while (!isProven(rate, enough, miss)) [tooFew, enough] = [enough, 2 * enough];
  while (enough - tooFew > 1) {
    const middle = (tooFew + enough) / 2;
    if (isProven(rate, middle, miss)) enough = middle;
    else tooFew = middle;
  }
  return enough;
}

/** Formats `missProbability` as `about 5 %`, and never as less than 1 %. */
export const missText = (rate: Rate, passes: number): string =>
  `about ${Math.max(1, Math.round(100 * missProbability(rate, passes)))} %`;

/**
 * Whether the failure is too rare for this many passes to show a fix. A repro that always failed is
 * trusted with however many attempts the user chose.
 */
export const isTooRare = (rate: Rate | undefined, passes: number): boolean =>
  rate !== undefined && rate.failed < rate.runs && !isProven(rate, passes);

export const tooRareReason =
  'the failure is too rare for these passing runs to show that it is fixed';

/**
 * Returns how many real runs a replay needs to show a fix, up to a limit. A simulated repro has no
 * rate on real clusters, and runs once.
 */
export function defaultAttempts(rate: Rate | undefined): number {
  if (rate === undefined) return 1;
  return isProven(rate, defaultAttemptsMax) ? passesNeeded(rate) : defaultAttemptsMax;
}
