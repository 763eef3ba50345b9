/**
 * Tests many metrics of two systems for differences, controlling the family-wise error rate.
 *
 *       runs      a a a a a b b b b b        per metric: t = (mean of a - mean of b) / its standard error
 *       permuted  b a a b a b a b a b        the same runs, relabelled: the null distribution of t
 *                 ...                        each permutation contributes its largest t over all metrics
 *
 * This is Westfall and Young's maxT permutation test. Whole runs are relabelled, so the metrics of
 * a run may be correlated. For equal systems, any t exceeds `critical` in at most the fraction
 * `level` of all comparisons.
 */

import { shuffle, stream } from '../random/random.ts';

/** The values of one metric, by run; NaN if a run has none. */
export type Figure = Float64Array;

export interface Tested {
  /**
   * The mean of the first system minus that of the second. NaN if either has fewer than two values.
   */
  readonly difference: number;
  readonly standardError: number;
  /** The adjusted p-value: the fraction of permutations with at least this t in any metric. */
  readonly chance: number;
}

export interface PermutationTest {
  /** In the order of the metrics. */
  readonly tested: readonly Tested[];
  /** The critical value of t. Infinity if there are too few runs for any significant result. */
  readonly critical: number;
}

/** The maximum number of permutations. */
const shuffles = 2000;

/**
 * A floor for the standard error, as a fraction of the mean. Without it, three equal counts would
 * make any difference significant.
 */
export const minRelativeError = 0.02;

interface Moments {
  readonly difference: number;
  readonly standardError: number;
}

/**
 * Compares the first `firstCount` runs in `order` with the rest. Called often, so it allocates
 * little.
 */
function momentsOf(figure: Figure, order: readonly number[], firstCount: number): Moments {
  let n = 0;
  let sum = 0;
  let squares = 0;
  let m = 0;
  let otherSum = 0;
  let otherSquares = 0;
  for (let i = 0; i < order.length; i += 1) {
    const value = figure[order[i] as number] as number;
    if (Number.isNaN(value)) continue;
    if (i < firstCount) {
      n += 1;
      sum += value;
      squares += value * value;
    } else {
      m += 1;
      otherSum += value;
      otherSquares += value * value;
    }
  }
  if (n < 2 || m < 2) return { difference: Number.NaN, standardError: Number.NaN };
  const mean = sum / n;
  const other = otherSum / m;
  const variance = Math.max(0, squares - n * mean * mean) / (n - 1);
  const otherVariance = Math.max(0, otherSquares - m * other * other) / (m - 1);
  const floor = (minRelativeError * (Math.abs(mean) + Math.abs(other))) / 2;
  return {
    difference: mean - other,
    standardError: Math.sqrt(variance / n + otherVariance / m + floor * floor),
  };
}

const statisticOf = ({ difference, standardError }: Moments): number =>
  standardError > 0 ? Math.abs(difference) / standardError : 0;

function largest(figures: readonly Figure[], order: readonly number[], firstCount: number): number {
  let most = 0;
  for (const figure of figures)
    most = Math.max(most, statisticOf(momentsOf(figure, order, firstCount)));
  return most;
}

/**
 * The smallest attainable p-value: the probability that `m` values all fall on one side of `n`
 * others.
 */
function smallestP(m: number, n: number): number {
  let orders = 1;
  for (let i = 1; i <= m; i += 1) orders = (orders * (n + i)) / i;
  return Math.min(1, 2 / orders);
}

/**
 * Every way to assign `firstCount` of the runs to the first system, followed by the remaining runs.
 */
function* allOrders(runs: readonly number[], firstCount: number): Iterable<readonly number[]> {
  function* choose(from: number, chosen: readonly number[]): Iterable<readonly number[]> {
    if (chosen.length === firstCount) {
      yield [...chosen, ...runs.filter((run) => !chosen.includes(run))];
      return;
    }
    for (let run = from; run < runs.length; run += 1) yield* choose(run + 1, [...chosen, run]);
  }
  yield* choose(0, []);
}

/** All permutations if there are few, otherwise the identity and a random sample. */
function ordersOf(runs: readonly number[], firstCount: number): Iterable<readonly number[]> {
  const count = 2 / smallestP(firstCount, runs.length - firstCount);
  if (count <= shuffles) return allOrders(runs, firstCount);
  const random = stream(1, 'permutations');
  return [runs, ...Array.from({ length: shuffles - 1 }, () => shuffle(random, runs))];
}

/** Each of `figures` has one value per run, with the first system's runs first. Deterministic. */
export function permutationTest(
  figures: readonly Figure[],
  firstCount: number,
  level: number,
): PermutationTest {
  const runs = Array.from({ length: figures[0]?.length ?? 0 }, (_, i) => i);
  // A figure needs two values on each side, and most of a campaign's rare faults have fewer.
  const testable = figures.filter((one) => one.filter((value) => !Number.isNaN(value)).length >= 4);
  const nullDistribution = Float64Array.from(
    Array.from(ordersOf(runs, firstCount), (order) => largest(testable, order, firstCount)),
  ).sort();
  const chanceOf = (statistic: number): number => {
    // The sum of the same values in another order differs by rounding.
    const least = statistic * (1 - 1e-9);
    return nullDistribution.filter((one) => one >= least).length / nullDistribution.length;
  };
  const canShow = smallestP(firstCount, runs.length - firstCount) <= level;
  const allowed = Math.floor(level * nullDistribution.length);
  return {
    tested: figures.map((figure) => {
      const moments = momentsOf(figure, runs, firstCount);
      return { ...moments, chance: chanceOf(statisticOf(moments)) };
    }),
    critical: canShow
      ? (nullDistribution[nullDistribution.length - allowed - 1] ?? Infinity)
      : Infinity,
  };
}
