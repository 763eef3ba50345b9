/**
 * The runs of a capacity comparison, in order. They depend only on the results so far, so a resumed
 * comparison makes the same decisions.
 *
 *     unthrottled   all rounds, or up to the first that Dissent's own limits keep from a ranking
 *     throttled     then all rounds with a CPU allowance, which `auto` lowers if it was too large;
 *                   a round with an election is repeated with longer election timeouts
 *
 * Each of the two has a search per round and system. For each fault, the same follows while it
 * lasts, and then a brief injection.
 */

import { capacityOf } from '#packages/core/metrics/capacity';
import { capacityDifferences } from '#packages/core/metrics/capacity-rounds';
import type { CapacityRun } from '#reports/curves/types';
import { autoAllowance, lowered } from './allowance.ts';
import type { LongerTimeouts } from './election-timeouts.ts';
import { capacitiesIn, type Finished, level } from './runs.ts';

export type Job = Omit<Finished, 'folder'>;

export interface Scope {
  readonly labels: readonly string[];
  readonly rounds: number;
  /** Their number. */
  readonly faults: number;
  readonly maxP99Ms?: number | undefined;
  /** If omitted, `auto` once the systems cannot be ranked without it. */
  readonly nodeCpu?: number | 'auto' | 'none' | undefined;
  /** The largest allowance that the host can give to every node. */
  readonly hostShare: number;
  readonly longerTimeouts?: LongerTimeouts;
}

const loweringsMax = 2;

const isSameJob = (a: Job, b: Job): boolean =>
  (['system', 'round', 'kind', 'fault', 'nodeCpu', 'timeoutFactor', 'isRepeat'] as const).every(
    (field) => a[field] === b[field],
  );

const searchesOf = ({ labels }: Scope, rounds: number, part?: Partial<Job>): Job[] =>
  Array.from({ length: rounds }, (_, at) =>
    labels.map((system): Job => ({ system, round: at + 1, kind: 'search', ...part })),
  ).flat();

const faultJobs = (scope: Scope, rounds: number, part?: Partial<Job>): Job[] =>
  Array.from({ length: scope.faults }, (_, fault) =>
    (['search', 'backlog'] as const).flatMap((kind) =>
      searchesOf(scope, rounds, { ...part, kind, fault }),
    ),
  ).flat();

/** The factor with which this job's round is repeated after an election; undefined if it is not. */
export function nextTimeoutFactor({ longerTimeouts }: Scope, job: Job): number | undefined {
  if (job.fault !== undefined || !longerTimeouts?.systems.includes(job.system)) return undefined;
  return longerTimeouts.factors.find((factor) => factor > (job.timeoutFactor ?? 1));
}

/** Whether Dissent reached a limit that slower nodes would avoid. */
function isLimited(run: CapacityRun | undefined, maxP99Ms?: number): boolean {
  const { bottleneck = 'system' } = capacityOf(run?.steps ?? [], maxP99Ms) ?? {};
  return bottleneck !== 'system' && bottleneck !== 'search';
}

/** The last unthrottled round, if throttled ones must follow. */
function turningRound(scope: Scope, searches: readonly CapacityRun[]): number | undefined {
  const { nodeCpu, rounds, labels, maxP99Ms } = scope;
  if (nodeCpu !== undefined) return nodeCpu === 'none' ? undefined : 1;
  const limited = searches.find((run) => isLimited(run, maxP99Ms));
  if (limited !== undefined || searches.length < rounds * labels.length) return limited?.round;
  const capacities = capacitiesIn(searches, undefined, maxP99Ms);
  const differences = capacityDifferences(capacities, [], level / (1 + scope.faults));
  return differences.some((one) => one.kind === 'not-ranked' && one.reason !== 'noise')
    ? rounds
    : undefined;
}

type Throttle = Pick<Job, 'timeoutFactor'> & { readonly nodeCpu: number };

/** From this round on. Earlier rounds had no election, so longer timeouts would not change them. */
function throttledJobs(
  scope: Scope,
  runs: readonly CapacityRun[],
  throttle: Throttle,
  lowerings: number,
  firstRound = 1,
): Job[] {
  const runOf = (job: Job) => runs.find((run) => isSameJob(run, job));
  const searches: Job[] = [];
  const queue = searchesOf(scope, scope.rounds, throttle).filter(
    ({ round }) => round >= firstRound,
  );
  let hasHeld = true;
  for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
    searches.push(job);
    const run = runOf(job);
    const timeoutFactor = nextTimeoutFactor(scope, job);
    if (timeoutFactor !== undefined && run?.steps.some(({ elections }) => elections)) {
      const longer = { ...throttle, timeoutFactor };
      return [...searches, ...throttledJobs(scope, runs, longer, lowerings, job.round)];
    }
    if (!isLimited(run)) continue;
    if (job.round > 1 && hasHeld && !job.isRepeat) {
      // The allowance was small enough so far, so something else may have disturbed the host.
      queue.unshift({ ...job, isRepeat: true });
      continue;
    }
    hasHeld = false;
    const nodeCpu = lowered(throttle.nodeCpu);
    if (lowerings > 0 && nodeCpu < throttle.nodeCpu)
      return [...searches, ...throttledJobs(scope, runs, { ...throttle, nodeCpu }, lowerings - 1)];
  }
  return [...searches, ...faultJobs(scope, scope.rounds, throttle)];
}

/** All jobs, the finished ones too, as far as these runs tell. */
export function agendaOf(scope: Scope, runs: readonly CapacityRun[]): Job[] {
  const searches = runs.filter(({ nodeCpu, fault }) => (nodeCpu ?? fault) === undefined);
  const last = turningRound(scope, searches);
  const rounds = last ?? scope.rounds;
  const unthrottled = [...searchesOf(scope, rounds), ...faultJobs(scope, rounds)];
  if (last === undefined) return unthrottled;
  if (typeof scope.nodeCpu === 'number')
    return [...unthrottled, ...throttledJobs(scope, runs, { nodeCpu: scope.nodeCpu }, 0)];
  const steps = searches.map((run) => run.steps);
  const nodeCpu = autoAllowance(steps, scope.hostShare);
  return [...unthrottled, ...throttledJobs(scope, runs, { nodeCpu }, loweringsMax)];
}
