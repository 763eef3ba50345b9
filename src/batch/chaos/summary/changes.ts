/**
 * What changed since earlier campaigns. Their seeds differ, so runs cannot be paired: each figure
 * is tested by a permutation test, with the run as its unit.
 */

import { exitCodes } from '#packages/core/errors';
import { type FaultClass, keyOf } from '#packages/core/metrics/alike';
import { commonThresholdMs } from '#packages/core/metrics/outage-threshold';
import { meanParts, type Parts } from '#packages/core/metrics/phases';
import { fewestRounds, significanceOf } from '#packages/core/metrics/significance';
import { meanOf } from '#packages/core/metrics/student';
import { shortestOutageMs } from '#packages/core/metrics/waits';
import type { Change, FigureTrend, TestedFigure } from '#reports/campaign/types';
import type { Campaign, CampaignFault, CampaignRun } from '../../formats/campaign.ts';
import { classOfFault } from './comparison.ts';
import { meanDowntime, measuredFaults } from './downtime.ts';
import { failoversOf, overdueMsOf, totalOf, unfinishedFailovers } from './failovers.ts';
import { measuredAt } from './threshold.ts';

/** The probability of any false change in a campaign, shared by its figures. */
const level = 0.05;

/**
 * Real runs of one night share the state of their machine, so a smaller change may be significant
 * without being the system's.
 */
const smallestRatio = 1.5;

interface Value {
  readonly mean: number;
  readonly parts?: Parts;
}

interface Figure extends Pick<Change, 'metric' | 'fault' | 'role' | 'isFailover'> {
  readonly of: (run: CampaignRun) => Value | undefined;
}

/**
 * The mean of a run's failovers. Unlike other downtime, it does not depend on how long the schedule
 * holds the fault, as long as they end, so few runs suffice to test it.
 */
function failoverTime(run: CampaignRun, overdueMs: number): Value | undefined {
  const failovers = failoversOf(run, overdueMs);
  if (failovers.length === 0) return undefined;
  const parts = meanParts(failovers.map((one) => one.parts));
  return { mean: totalOf(parts), parts };
}

/**
 * Returns a fault's class without its parameters. They are random, so few nights would have enough
 * runs with the same ones.
 */
function hitOf(one: CampaignFault): FaultClass {
  const { fault, role } = classOfFault(one);
  return { fault, role };
}

function figuresOf(runs: readonly CampaignRun[], overdueMs: number): Figure[] {
  const downtime = ([key, hit]: [string, FaultClass]): Figure => ({
    metric: 'lostMs',
    ...hit,
    of: (run) => meanDowntime(measuredFaults(run).filter((one) => keyOf(hitOf(one)) === key)),
  });
  const hits = runs.flatMap(measuredFaults).map(hitOf);
  return [
    { metric: 'lostMs', isFailover: true, of: (run) => failoverTime(run, overdueMs) },
    ...(['latencyP50Ms', 'messagesPerOp', 'fsyncsPerOp'] as const).map(
      (metric): Figure => ({
        metric,
        of({ faultFree }) {
          const mean = faultFree?.[metric] ?? undefined;
          return mean === undefined ? undefined : { mean };
        },
      }),
    ),
    ...[...new Map(hits.map((hit) => [keyOf(hit), hit]))].map(downtime),
  ];
}

function summary(values: readonly Value[]): Change['now'] {
  const parts = values.map((value) => value.parts).filter((one) => one !== undefined);
  return {
    runs: values.length,
    mean: meanOf(values.map(({ mean }) => mean)),
    ...(parts.length === values.length && { parts: meanParts(parts) }),
  };
}

interface Candidate extends Pick<Change, 'system' | 'metric' | 'fault' | 'role' | 'isFailover'> {
  readonly now: readonly Value[];
  /** By campaign, the latest first. */
  readonly earlier: readonly (readonly Value[])[];
}

const ratioOf = ({ now, before }: Change): number => now.mean / before.mean;

interface Tested {
  readonly figure: TestedFigure;
  readonly isChange: boolean;
}

/** Tests a figure against the pooled runs of `earlier`. `share` is its fraction of the level. */
function testAgainst({ now, earlier, ...about }: Candidate, share: number): Tested {
  const change = { ...about, now: summary(now), before: summary(earlier.flat()) };
  const isDowntime = about.metric === 'lostMs';
  const means = (values: readonly Value[]): number[] => values.map(({ mean }) => mean);
  const hypothesis = {
    runs: [means(now), means(earlier.flat())],
    rank: 'primary',
    ...(isDowntime && { leastDeviation: shortestOutageMs / 2 }),
  } as const;
  const [tested] = significanceOf([hypothesis], level * share);
  const noise = tested === undefined ? Infinity : tested.critical * tested.standardError;
  const margin = Math.max(noise, isDowntime ? shortestOutageMs : 0);
  const before = change.before.mean;
  // A change must exceed each pooled campaign, or it would be reported again every night.
  const nights = earlier.filter(({ length }) => length > 0).map((night) => summary(night).mean);
  const upperLimit = Math.max(before * smallestRatio, before + margin, ...nights);
  const lowerLimit = Math.min(before / smallestRatio, before - margin, ...nights);
  return {
    figure: { ...change, upperLimit },
    isChange: change.now.mean > upperLimit || change.now.mean < lowerLimit,
  };
}

/**
 * The previous campaign reveals a regression that has returned, and all earlier ones together a
 * gradual one. Without a change, the result is that of the more sensitive test.
 */
function testFigure(candidate: Candidate, share: number): Tested {
  const nights = candidate.earlier.filter(({ length }) => length > 0);
  const previous = nights.slice(0, 1);
  const hasBoth = nights.length > 1 && previous.flat().length >= fewestRounds;
  const baselines = hasBoth ? [previous, nights] : [nights];
  const tests = baselines.map((earlier) =>
    testAgainst({ ...candidate, earlier }, share / baselines.length),
  );
  return (
    tests.find(({ isChange }) => isChange) ??
    tests.reduce((a, b) => (b.figure.upperLimit < a.figure.upperLimit ? b : a))
  );
}

/** `earlier` has the latest campaign first. Regressions come first, the largest ratio first. */
export function trendOf(campaign: Campaign, earlier: readonly Campaign[]): FigureTrend {
  const thresholdMs = commonThresholdMs(campaign.runs);
  const bySystem = campaign.systems.map((system) => {
    const workload = campaign.runs.find((run) => run.system === system)?.workload;
    const runsIn = ({ runs }: Campaign): CampaignRun[] =>
      runs
        .filter((run) => run.system === system && run.workload === workload && !run.isSaturated)
        .filter(({ exitCode }) => exitCode === exitCodes.valid || exitCode === exitCodes.unknown)
        .map((run) => measuredAt(run, thresholdMs));
    const [now, before] = [runsIn(campaign), earlier.map(runsIn)];
    return { system, now, before, overdueMs: overdueMsOf(now, before.flat()) };
  });
  const candidates = bySystem.flatMap(({ system, now, before, overdueMs }) => {
    return figuresOf(now, overdueMs).map(({ of, ...about }): Candidate => {
      const valuesIn = (runs: readonly CampaignRun[]) => runs.flatMap((run) => of(run) ?? []);
      return { system, ...about, now: valuesIn(now), earlier: before.map(valuesIn) };
    });
  });
  const unfinished = bySystem
    .map(({ system, now, before, overdueMs }) => ({
      system,
      now: unfinishedFailovers(now, overdueMs),
      before: unfinishedFailovers(before.flat(), overdueMs),
    }))
    .filter(({ now }) => now.count > 0);
  const testable = candidates.filter(
    ({ now, earlier }) => Math.min(now.length, earlier.flat().length) >= fewestRounds,
  );
  const tests = testable.map((one) => testFigure(one, 1 / testable.length));
  return {
    campaigns: earlier.length,
    tested: tests.length,
    figures: tests.map(({ figure }) => figure),
    changes: tests
      .flatMap(({ figure, isChange }) => (isChange ? figure : []))
      .sort((a, b) => ratioOf(b) - ratioOf(a)),
    ...(unfinished.length > 0 && { unfinishedFailovers: unfinished }),
  };
}
