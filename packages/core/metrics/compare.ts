/**
 * The metrics of several systems side by side, and which differences are statistically significant.
 *
 *     main      downtime in the whole run and under each fault    3 %
 *     headline  throughput, latency and cost, whole or fault-free 1 %
 *     other     everything else                                   1 %
 *
 * Each family is one test (`significance.ts`), so a comparison of equal systems reports any
 * difference in at most 5 % of all cases. A metric that restates the downtime has no test of its
 * own, which could contradict that of the downtime.
 */

import {
  classOf,
  type EpisodeGroup,
  type FaultClass,
  type GroupedEpisode,
  groupsOf,
  type Round,
} from './alike.ts';
import { awaited, type EpisodeMetric, episodeMetrics, faultFree, wholeRun } from './episodes.ts';
import { inWords, metricWords } from './metric-words.ts';
import { meanParts, type Parts } from './phases.ts';
import {
  accessMetrics,
  withoutBlockedWinners,
  withoutPooledWinners,
  worseAccess,
} from './ranking.ts';
import { type Hypothesis, type Significance, significanceOf } from './significance.ts';
import { marginOf, meanOf } from './student.ts';
import { shortestOutageMs } from './waits.ts';

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  /** The number of episodes with a value. */
  readonly n: number;
  /** The mean of the per-run means. */
  readonly mean?: number;
  /**
   * Half the width of the 95 % confidence interval of that mean. Omitted for a single run.
   */
  readonly margin?: number;
  /**
   * In some run an outage outlasted the workload, the harness limited the throughput, or a latency
   * was only the timeout of the requests, so the true values may be higher.
   */
  readonly isLowerBound?: true;
  /** In every episode, this latency was only the timeout of the requests. */
  readonly isTimeout?: true;
  /**
   * For downtime: the episodes in which the cluster was down until the healing. Omitted if none.
   */
  readonly downUntilHealed?: number;
  /** The mean by phase, message type or cause. Omitted unless every episode has them. */
  readonly parts?: Parts;
}

export interface ComparedMetric extends FaultClass {
  readonly metric: EpisodeMetric;
  /** Marks the primary metric: one for the whole run, and one for each fault. */
  readonly isMain?: true;
  /**
   * Marks read and write downtime where they differ. They are then tested like the primary metric,
   * and reported in its place.
   */
  readonly isSeparate?: true;
  /**
   * By system: the mean, its confidence margin, and its `parts` if its phases or causes are known.
   * It is null if none of the episodes had a value.
   */
  readonly values: Readonly<Record<string, Spread | null>>;
  /**
   * By system: the episodes without a value. The awaited event did not occur before the next fault,
   * or there was nothing to measure.
   */
  readonly missing: Readonly<Record<string, number>>;
  /**
   * The smallest difference that these runs could have detected, in the metric's unit. Omitted if
   * they could detect none.
   */
  readonly smallest?: number;
  readonly verdict: ComparisonVerdict;
}

/** The estimated difference and its confidence interval, in the metric's unit. Never negative. */
export interface Difference {
  readonly by: number;
  readonly from: number;
  readonly to: number;
}

export type ComparisonVerdict =
  | {
      readonly kind: 'larger-than-noise';
      readonly better: string;
      readonly worse: string;
      readonly difference: Difference;
      /** The p-value, adjusted for all metrics that were tested together. */
      readonly chance: number;
      readonly sentence: string;
    }
  | { readonly kind: 'within-noise'; readonly sentence: string }
  | { readonly kind: 'too-few'; readonly sentence: string }
  /**
   * A winner would mislead: runs are invalid, the mix of operations differed, reads and writes
   * disagree, or blocked clients account for the difference.
   */
  | { readonly kind: 'not-ranked'; readonly isBlocked?: true; readonly sentence: string }
  /** A fault hit the leader in one system and not in the other, or did not take effect in one. */
  | { readonly kind: 'unlike-hits'; readonly sentence: string };

/** The family-wise significance level of each family. */
const levels = { main: 0.03, headline: 0.01, other: 0.01 } as const;

/**
 * A difference below this fraction of the smaller value is not reported, even if it is
 * statistically significant.
 */
const smallestShare = 0.05;

/**
 * The metrics of the whole run that the first screen shows besides downtime. Three rounds can test
 * these, too.
 */
export const headlineMetrics = [
  'throughput',
  'latencyDuringP50Ms',
  'latencyDuringP99Ms',
  'messagesPerOp',
  'bytesPerOp',
  'fsyncsPerOp',
  'cpuMsPerOp',
] as const satisfies EpisodeMetric[];

/** The primary metric, for the whole run and for each fault. */
const mainMetric: EpisodeMetric = 'lostMs';

const median = (sorted: readonly number[]): number => {
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? 0;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? 0) + upper) / 2;
};

/** One metric of one group of episodes. */
interface Row {
  readonly group: EpisodeGroup;
  /** Read or write downtime, whichever is longer, if they differ in this group. */
  readonly worse: EpisodeMetric | undefined;
  readonly metric: EpisodeMetric;
  /** For a metric that restates the downtime: its row. */
  readonly downtime?: Row;
}

/**
 * An episode's value, or the time waited if it is censored. Undefined if there was nothing to
 * measure.
 */
function measured({ episode }: GroupedEpisode, metric: EpisodeMetric): number | undefined {
  const waitedFor = awaited.find((name) => name === metric);
  return (
    episode.figures[metric] ?? (waitedFor === undefined ? undefined : episode.atLeast[waitedFor])
  );
}

/** By round: the mean over the run's episodes. */
function runMeans({ group, metric }: Row, system: string): ReadonlyMap<number, number> {
  const values = new Map<number, number[]>();
  for (const one of group.episodes) {
    const value = one.system === system ? measured(one, metric) : undefined;
    if (value !== undefined) values.set(one.round, [...(values.get(one.round) ?? []), value]);
  }
  return new Map([...values].map(([round, own]) => [round, meanOf(own)]));
}

/** In how many episodes a latency was only the timeout of the requests. */
const timeoutsOf = ({ group, metric }: Row, system: string): number =>
  group.episodes.filter((one) => one.system === system && one.episode.timedOut?.includes(metric))
    .length;

function spreadOf(row: Row, system: string, { harnessLimited = [] }: Unranked): Spread | null {
  const values = row.group.episodes
    .flatMap((one) => (one.system === system ? (one.episode.figures[row.metric] ?? []) : []))
    .sort((a, b) => a - b);
  const [min, max] = [values[0], values.at(-1)];
  if (min === undefined || max === undefined) return null;
  const means = [...runMeans(row, system).values()];
  const margin = marginOf(means);
  const timeouts = timeoutsOf(row, system);
  const downUntilHealed = row.group.episodes.filter(
    (one) => one.system === system && one.episode.isDownUntilHealed && row.metric === mainMetric,
  ).length;
  const isLowerBound =
    timeouts > 0 ||
    (row.metric === 'throughput' && harnessLimited.includes(system)) ||
    row.group.episodes.some(
      (one) => one.system === system && one.episode.lowerBounds?.includes(row.metric),
    );
  return {
    median: median(values),
    min,
    max,
    n: values.length,
    mean: meanOf(means),
    ...(margin !== undefined && { margin }),
    ...(isLowerBound && { isLowerBound }),
    ...(timeouts === values.length && { isTimeout: true }),
    ...(downUntilHealed > 0 && { downUntilHealed }),
    ...partsOf(row, system),
  };
}

/** Averaged like the figure, first within each run, so that they add up to its mean. */
function partsOf({ group, metric }: Row, system: string): Pick<Spread, 'parts'> {
  const own = group.episodes.filter(
    (one) => one.system === system && measured(one, metric) !== undefined,
  );
  // A figure of 0 has no parts.
  const isKnown = ({ episode }: GroupedEpisode): boolean => episode.parts?.[metric] !== undefined;
  if (!own.some(isKnown) || !own.every((one) => isKnown(one) || measured(one, metric) === 0))
    return {};
  const runs = [...Map.groupBy(own, ({ round }) => round).values()];
  const means = runs.map((run) =>
    meanParts(run.map(({ episode }) => episode.parts?.[metric] ?? {})),
  );
  return { parts: meanParts(means) };
}

/** How many episodes should have had a value and have none. */
const missingOf = ({ group, metric }: Row, system: string): number =>
  group.episodes.filter((one) => one.system === system && one.episode.figures[metric] === null)
    .length;

/** The test of one pair of systems in one family of metrics. */
interface PairTest {
  readonly systems: readonly [string, string];
  readonly rows: readonly Row[];
  readonly tested: readonly Significance[];
}

function testPair(
  systems: readonly [string, string],
  rows: readonly Row[],
  rounds: readonly Round[],
  level: number,
): PairTest {
  const runs = systems.map((system) =>
    rounds.flatMap((round, i) => (round[system] === undefined ? [] : [i])),
  );
  const family = rows.map((row): Hypothesis => {
    const [first = [], second = []] = systems.map((system, side) => {
      const means = runMeans(row, system);
      return (runs[side] ?? []).map((round) => means.get(round) ?? Number.NaN);
    });
    return { runs: [first, second], ...rankOf(row) };
  });
  return { systems, rows, tested: significanceOf(family, level) };
}

const isSeparate = ({ worse, metric }: Row): boolean =>
  worse !== undefined && accessMetrics.includes(metric);

/** Undefined for a metric that restates the downtime. */
function familyOf(row: Row): keyof typeof levels | undefined {
  const { group, metric } = row;
  if (metric === mainMetric || isSeparate(row)) return 'main';
  if (row.downtime !== undefined) return undefined;
  return isHeadline({ fault: group.fault, metric }) ? 'headline' : 'other';
}

export const isHeadline = ({ fault, metric }: Pick<ComparedMetric, 'fault' | 'metric'>): boolean =>
  fault === faultFree || (fault === wholeRun && headlineMetrics.some((name) => name === metric));

function rankOf(row: Row): Omit<Hypothesis, 'runs'> {
  const family = familyOf(row);
  if (family !== 'main') return family === 'headline' ? { rank: 'secondary' } : {};
  // Downtime jumps from 0 to the shortest outage, so three runs may agree by luck.
  const leastDeviation = shortestOutageMs / 2;
  const isPrimary = row.group.fault === wholeRun && row.metric === (row.worse ?? mainMetric);
  return { rank: isPrimary ? 'primary' : 'secondary', leastDeviation };
}

/** One row for each metric that some episode has a value for. */
function rowsOf(group: EpisodeGroup): Row[] {
  const worse = worseAccess(group);
  const rows = episodeMetrics
    .map((metric) => ({ group, worse, metric }))
    .filter((row) => group.episodes.some((one) => measured(one, row.metric) !== undefined));
  const downtime = rows.find(({ metric }) => metric === mainMetric);
  const restates = ({ metric }: Row): boolean =>
    metric === 'availability' || (worse === undefined && accessMetrics.includes(metric));
  return rows.map((row) => (downtime && restates(row) ? { ...row, downtime } : row));
}

/** What is measured, but not ranked. */
export interface Unranked {
  /** The systems with an invalid run. */
  readonly invalid?: readonly string[];
  /** The systems got different fractions of reads, which decide pooled latency and cost. */
  readonly isMixUnequal?: boolean;
  /** A system may have served from memory what another had to replicate. */
  readonly isWorkUnequal?: boolean;
  /** Only some systems put their reads into the log. */
  readonly areReadsUnequal?: boolean;
  /** The systems whose throughput and latency were those of a saturated harness or proxy. */
  readonly harnessLimited?: readonly string[];
  /** The host was saturated in every round. */
  readonly isHostSaturated?: boolean;
}

/**
 * Rows in order of fault, role and metric; one per metric that at least one system has a value for.
 * `levelShare` is the fraction of the significance level that this test may spend. With 0, nothing
 * is tested.
 */
export function compareEpisodes(
  rounds: readonly Round[],
  unranked: Unranked = {},
  levelShare = 1,
): ComparedMetric[] {
  const systems = [...new Set(rounds.flatMap((round) => Object.keys(round)))];
  const rows = groupsOf(rounds).flatMap(rowsOf);
  // Sorted by name, so that the result does not depend on the order of the arguments.
  const pairs = systems
    .toSorted()
    .flatMap((a, i, sorted) => sorted.slice(i + 1).map((b) => [a, b] as const));
  const pairTests = (['main', 'headline', 'other'] as const).flatMap((kind) => {
    const own = rows.filter((row) => row.group.isAlike && familyOf(row) === kind);
    return own.length === 0 || levelShare === 0
      ? []
      : pairs.map((pair) =>
          testPair(pair, own, rounds, (levelShare * levels[kind]) / pairs.length),
        );
  });
  return [...Map.groupBy(rows, ({ group }) => group)].flatMap(([group, own]) =>
    withoutPooledWinners(
      withoutBlockedWinners(
        own.map((row) => comparedRow(row, systems, pairTests, unranked)),
        group,
      ),
    ),
  );
}

function comparedRow(
  row: Row,
  systems: readonly string[],
  pairTests: readonly PairTest[],
  unranked: Unranked,
): ComparedMetric {
  const valid = systems.filter((system) => !unranked.invalid?.includes(system));
  const why = row.group.isAlike ? whyUnranked(row, valid, unranked) : undefined;
  const compared: RowVerdict =
    why === undefined
      ? verdictOf(row, valid, pairTests)
      : { verdict: { kind: 'not-ranked', sentence: `Not ranked: ${why}.` } };
  return {
    ...classOf(row.group),
    metric: row.metric,
    ...(row.metric === mainMetric ? { isMain: true } : {}),
    ...(isSeparate(row) && { isSeparate: true }),
    values: Object.fromEntries(systems.map((system) => [system, spreadOf(row, system, unranked)])),
    missing: Object.fromEntries(systems.map((system) => [system, missingOf(row, system)])),
    ...compared,
  };
}

function whyUnranked(
  { metric, downtime }: Row,
  valid: readonly string[],
  unranked: Unranked,
): string | undefined {
  const {
    invalid = [],
    isMixUnequal,
    isWorkUnequal,
    harnessLimited = [],
    isHostSaturated,
  } = unranked;
  if (invalid.length > 0 && valid.length < 2) return `invalid runs of ${invalid.join(', ')}`;
  if (isWorkUnequal) return 'the systems may have done unequal work';
  if (downtime !== undefined && metric !== 'availability')
    return 'reads and writes had about the same downtime, which is tested once';
  if (unranked.areReadsUnequal && /^(latency|throughput)|PerOp$/.test(metric))
    return 'only some systems log their reads';
  if (harnessLimited.length > 0 && /^(latency|throughput)/.test(metric))
    return 'the harness was saturated';
  if (isHostSaturated && metric.startsWith('latency')) return 'the host was saturated';
  return isMixUnequal && /^latency|PerOp$/.test(metric)
    ? 'the mix of operations differed'
    : undefined;
}

type RowVerdict = Pick<ComparedMetric, 'smallest' | 'verdict'>;

const unlike = {
  kind: 'unlike-hits',
  sentence: 'Not compared: the fault did not hit the same roles in all systems.',
} as const;

/** The systems that have values, best first. */
function ranked(row: Row, systems: readonly string[]) {
  return systems
    .flatMap((system) => {
      const means = [...runMeans(row, system).values()];
      return means.length === 0 ? [] : [{ system, means, mean: meanOf(means) }];
    })
    .sort((a, b) =>
      metricWords[row.metric].better === 'higher' ? b.mean - a.mean : a.mean - b.mean,
    );
}

/** The availability that one ms of downtime costs in these episodes. */
function availabilityPerMs({ episodes }: EpisodeGroup): number {
  const figures = episodes.map(({ episode }) => episode.figures);
  const lostMs = meanOf(figures.map((one) => one.lostMs ?? 0));
  return lostMs > 0 ? meanOf(figures.map((one) => 1 - (one.availability ?? 1))) / lostMs : 0;
}

/**
 * With more than two systems, compares the best with the worst. Availability gets the verdict of
 * the downtime, in its own unit.
 */
function verdictOf(
  shown: Row,
  systems: readonly string[],
  pairTests: readonly PairTest[],
): RowVerdict {
  if (!shown.group.isAlike) return { verdict: unlike };
  const row = shown.downtime ?? shown;
  const scale = row === shown ? 1 : availabilityPerMs(row.group);
  const isShare = metricWords[row.metric].unit === 'share';
  const order = ranked(row, systems);
  const [best, worst] = [order[0], order.at(-1)];
  const pairTest = pairTests.find(
    (one) =>
      one.rows.includes(row) &&
      one.systems.every((system) => [best?.system, worst?.system].includes(system)),
  );
  const tested = pairTest?.tested[pairTest.rows.indexOf(row)];
  if (!best || !worst || best === worst || !tested || Number.isNaN(tested.difference)) {
    return { verdict: { kind: 'too-few', sentence: 'Too few values to compare.' } };
  }
  const { critical } = tested;
  if (critical === Infinity) {
    const sentence = 'Too few rounds to test this metric.';
    return { verdict: { kind: 'too-few', sentence } };
  }
  const noise = scale * critical * tested.standardError;
  const by = scale * Math.abs(tested.difference);
  const losses = [best, worst].map(({ mean }) => scale * (isShare ? 1 - mean : mean));
  const isCensored = missingOf(row, best.system) > 0 && awaited.some((name) => name === row.metric);
  const write = (value: number): string => differenceInWords(shown.metric, value);
  if (new Set(order.flatMap(({ means }) => means)).size === 1) {
    const sentence = 'No difference: identical in every run.';
    return { smallest: 0, verdict: { kind: 'within-noise', sentence } };
  }
  const smallest = Math.max(noise, smallestShare * Math.min(...losses));
  // The same values in another order make the two sides equal only up to rounding.
  if (by <= smallest * (1 + 1e-9)) {
    const sentence = `No significant difference (margin ${write(smallest)}).`;
    return { smallest, verdict: { kind: 'within-noise', sentence } };
  }
  // A censored time has no upper bound, so that system cannot be called better.
  if (isCensored) {
    const sentence = `${best.system} did not always recover before the next fault: inconclusive.`;
    return { verdict: { kind: 'within-noise', sentence } };
  }
  if (timeoutsOf(row, best.system) > 0)
    return { verdict: { kind: 'not-ranked', sentence: 'Not ranked: requests timed out.' } };
  const difference = { by, from: by - noise, to: by + noise };
  const { better } = metricWords[shown.metric];
  const sentence = `${best.system} was ${better} by ${write(by)} (${write(difference.from)} to ${write(difference.to)}).`;
  return {
    smallest,
    verdict: {
      kind: 'larger-than-noise',
      better: best.system,
      worse: worst.system,
      difference,
      chance: tested.chance,
      sentence,
    },
  };
}

/** Formats a difference. For fractions it is in percentage points: `2.5 points`. */
export const differenceInWords = (metric: EpisodeMetric, value: number): string =>
  metricWords[metric].unit === 'share'
    ? `${Number((value * 100).toPrecision(2))} points`
    : inWords(metric, value);
