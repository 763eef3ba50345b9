/**
 * The capacities and curves of several rounds together, and which differences between systems are
 * significant.
 */

import {
  type Bottleneck,
  bracketOf,
  capacityOf,
  type LoadStep,
  lastAttempts,
  limitOf,
  outcomeOfStep,
  overheadOf,
  resolution,
  saturated,
} from './capacity.ts';
import { quantiles } from './latency.ts';
import { type Saturation, saturationOf } from './saturation.ts';
import { significanceOf } from './significance.ts';
import { marginOf, meanOf } from './student.ts';
import { type ResourceFigures, resourceNames } from './usage.ts';

/** Medians over the rounds of the same step of each. */
export interface CurvePoint {
  readonly offered: number;
  readonly throughput: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** In most rounds. */
  readonly isSustained: boolean;
}

export interface Capacity {
  /** The throughput of a long step, as the mean of the rounds. */
  readonly perSecond: number;
  /** Its 95 % confidence interval. Omitted for a single round. */
  readonly interval?: { readonly from: number; readonly to: number };
  /** Whether Dissent reached a limit of its own first in any round. */
  readonly isLowerBound: boolean;
  /** That limit, or else `system`. */
  readonly bottleneck: Bottleneck;
  readonly byRound: readonly number[];
  /** The largest client pool of the rounds. */
  readonly clients: number;
  readonly curve: readonly CurvePoint[];
  /** At the capacity, as medians of the rounds. */
  readonly cost: ResourceFigures;
  readonly busiestCost: ResourceFigures;
  /**
   * Dissent's fraction of a saturated host's CPU time, as the mean of the rounds. A round with idle
   * cores counts as 0.
   */
  readonly overhead: number;
  /** Omitted for a lower bound, and where the nodes' CPU time is not measured. */
  readonly saturation?: Saturation;
  /**
   * While the nodes were throttled, in all rounds. Omitted if they were not, or report no leader.
   */
  readonly elections?: number;
  /**
   * The cores that other processes used, in the worst round. Omitted unless that was enough to
   * change the result.
   */
  readonly otherLoad?: number;
}

/** Whether its rounds differ so much that its interval includes zero. */
export const isImprecise = ({
  perSecond,
  interval,
}: Pick<Capacity, 'perSecond' | 'interval'>): boolean => perSecond > 0 && interval?.from === 0;

/** From this fraction of the host's cores on, other processes disturb a measurement. */
const noisy = 0.3;

/** Empty if it is small or unknown, or if the step was not short of CPU time. */
function otherLoadIn({ harness, nodeCores, nodeCpu }: LoadStep): number[] {
  if (!harness || !nodeCores || (!nodeCpu && harness.hostUtilization < saturated)) return [];
  const busy = harness.hostUtilization * harness.cores * (1 - overheadOf(harness));
  const others = Object.values(nodeCores).reduce((left, cores) => left - cores, busy);
  return others >= noisy * harness.cores ? [others] : [];
}

const medianOf = (values: readonly number[]): number | null =>
  values.length === 0 ? null : quantiles(Float64Array.from(values)).p50;

const medianCost = (costs: readonly ResourceFigures[]): ResourceFigures =>
  Object.fromEntries(
    resourceNames.map((name) => [name, medianOf(costs.flatMap((cost) => cost[name] ?? []))]),
  ) as ResourceFigures;

function pointOf(steps: readonly LoadStep[], maxP99Ms: number | undefined): CurvePoint {
  const median = (field: 'offered' | 'throughput' | 'p50Ms' | 'p99Ms'): number =>
    medianOf(steps.flatMap((step) => step[field] ?? [])) ?? 0;
  const sustained = steps.filter((step) => outcomeOfStep(step, maxP99Ms) === 'sustained');
  return {
    offered: median('offered'),
    throughput: median('throughput'),
    p50Ms: median('p50Ms'),
    p99Ms: median('p99Ms'),
    isSustained: sustained.length > steps.length / 2,
  };
}

/** The highest sustained short step up to the capacity. Any above it was sustained by chance. */
function kneeOf(steps: readonly LoadStep[], maxP99Ms: number | undefined): LoadStep | undefined {
  const most = (1 + resolution) * (limitOf(steps, maxP99Ms).held?.throughput ?? 0);
  return bracketOf(
    steps.filter(({ throughput }) => throughput <= most),
    maxP99Ms,
  ).sustained;
}

/**
 * The rising steps that most rounds have, and their highest sustained step in place of any that is
 * close to it.
 */
function curveOf(
  rounds: readonly (readonly LoadStep[])[],
  maxP99Ms: number | undefined,
): CurvePoint[] {
  const common = (steps: readonly LoadStep[]): CurvePoint[] =>
    steps.length < rounds.length / 2 ? [] : [pointOf(steps, maxP99Ms)];
  const rises = rounds.map((steps) =>
    lastAttempts(steps).filter(({ phase, responses }) => phase === 'rise' && responses > 0),
  );
  const length = Math.max(...rises.map((steps) => steps.length));
  const knee = common(rounds.flatMap((steps) => kneeOf(steps, maxP99Ms) ?? []));
  return Array.from({ length }, (_, at) => common(rises.flatMap((own) => own[at] ?? [])))
    .flat()
    .filter((point) =>
      knee.every(({ offered }) => Math.abs(point.offered / offered - 1) > resolution),
    )
    .map((point) =>
      point.offered > (knee[0]?.offered ?? 0) ? { ...point, isSustained: false } : point,
    )
    .concat(knee)
    .sort((a, b) => a.offered - b.offered);
}

/** `rounds`: the steps of each run. Undefined if none got as far as an open-loop step. */
export function pooledCapacity(
  rounds: readonly (readonly LoadStep[])[],
  maxP99Ms?: number,
): Capacity | undefined {
  const found = rounds.flatMap((steps) => capacityOf(steps, maxP99Ms) ?? []);
  if (found.length === 0) return undefined;
  const byRound = found.map((one) => one.perSecond);
  const perSecond = meanOf(byRound);
  // Rounds that agree exactly are still only as precise as the search.
  const margin = Math.max(marginOf(byRound) ?? 0, resolution * perSecond);
  const bottleneck = found.find((one) => one.bottleneck !== 'system')?.bottleneck ?? 'system';
  const limits = rounds.map((steps) => limitOf(steps, maxP99Ms));
  const otherLoads = limits.flatMap(({ held }) => (held ? otherLoadIn(held) : []));
  const saturation = bottleneck === 'system' && saturationOf(rounds, maxP99Ms);
  const elections = rounds.flat().flatMap((step) => step.elections ?? []);
  // Throttled nodes could not have used Dissent's CPU time.
  const overheads = limits.map(({ failed: { harness, nodeCpu } = {} }) =>
    harness && !nodeCpu && harness.hostUtilization >= saturated ? overheadOf(harness) : 0,
  );
  return {
    perSecond,
    ...(found.length > 1 && {
      interval: { from: Math.max(0, perSecond - margin), to: perSecond + margin },
    }),
    isLowerBound: bottleneck !== 'system',
    bottleneck,
    byRound,
    clients: Math.max(...found.map(({ clients }) => clients)),
    curve: curveOf(rounds, maxP99Ms),
    cost: medianCost(limits.flatMap(({ held }) => held?.cost ?? [])),
    busiestCost: medianCost(limits.flatMap(({ held }) => held?.busiestCost ?? [])),
    overhead: meanOf(overheads),
    ...(saturation && { saturation }),
    ...(elections.length > 0 && { elections: elections.reduce((sum, count) => sum + count) }),
    ...(otherLoads.length > 0 && { otherLoad: Math.max(...otherLoads) }),
  };
}

export type CapacityDifference = { readonly systems: readonly [string, string] } & (
  | {
      readonly kind: 'larger-than-noise';
      readonly better: string;
      readonly worse: string;
      /** Per second, with half the width of its confidence interval. */
      readonly by: number;
      readonly margin: number;
    }
  /** `margin`: the smallest difference that would have been significant. */
  | { readonly kind: 'within-noise'; readonly margin: number }
  | { readonly kind: 'too-few' }
  | {
      readonly kind: 'not-ranked';
      readonly reason: 'lower-bound' | 'invalid' | 'overhead' | 'elections' | 'noise';
    }
);

/**
 * Whether the difference would vanish if the nodes of both had the CPU time that Dissent took, as
 * with a costly client library.
 */
const isDueToOverhead = (better: Capacity, worse: Capacity): boolean =>
  better.perSecond * (1 - worse.overhead) <=
  (1 + resolution) * worse.perSecond * (1 - better.overhead);

/** Of each pair of systems. `level` bounds the probability of any false difference among them. */
export function capacityDifferences(
  capacities: Readonly<Record<string, Capacity>>,
  invalid: readonly string[],
  level: number,
): CapacityDifference[] {
  const all = Object.entries(capacities);
  const pairs = all.flatMap((one, at) => all.slice(at + 1).map((other) => [one, other] as const));
  return pairs.map(([[first, a], [second, b]]): CapacityDifference => {
    const systems = [first, second] as const;
    if (systems.some((name) => invalid.includes(name)))
      return { systems, kind: 'not-ranked', reason: 'invalid' };
    if (a.elections || b.elections) return { systems, kind: 'not-ranked', reason: 'elections' };
    if (a.isLowerBound || b.isLowerBound)
      return { systems, kind: 'not-ranked', reason: 'lower-bound' };
    const least = resolution * Math.min(a.perSecond, b.perSecond);
    const [tested] = significanceOf(
      [{ runs: [a.byRound, b.byRound], rank: 'primary' }],
      level / pairs.length,
    );
    if (tested === undefined || tested.critical === Infinity) return { systems, kind: 'too-few' };
    const margin = Math.max(least, tested.critical * tested.standardError);
    const by = Math.abs(a.perSecond - b.perSecond);
    if (by <= least || tested.chance > level / pairs.length)
      return isImprecise(a) || isImprecise(b)
        ? { systems, kind: 'not-ranked', reason: 'noise' }
        : { systems, kind: 'within-noise', margin };
    const [better, worse] = a.perSecond > b.perSecond ? systems : [second, first];
    if (better === first ? isDueToOverhead(a, b) : isDueToOverhead(b, a))
      return { systems, kind: 'not-ranked', reason: 'overhead' };
    return { systems, kind: 'larger-than-noise', better, worse, by, margin };
  });
}
