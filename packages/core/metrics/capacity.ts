/**
 * Capacity: the throughput that a system held for a long load step, and what limited it.
 */

import { meanOf } from './student.ts';
import type { HarnessLoad, ResourceFigures } from './usage.ts';
import type { Span } from './waits.ts';

/** An interval of constant load. */
export interface LoadStep {
  /**
   * `warm-up` and `probe` are closed loops. `rise` and `refine` are open loops, and so is
   * `reference`, at the rate that all systems get before they are throttled. `confirm` is a long
   * open loop.
   */
  readonly phase: 'warm-up' | 'reference' | 'probe' | 'rise' | 'refine' | 'confirm';
  readonly clients: number;
  /** Requests per second. Omitted for a closed loop. */
  readonly offered?: number;
  /** Responses per second. */
  readonly throughput: number;
  readonly responses: number;
  /** Requests that failed or timed out. A failed precondition is a response. */
  readonly errors: number;
  /** Requests that were still waiting for a client when the step was cut off. */
  readonly unsent: number;
  /** From a request's scheduled time to its response. Null without responses. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** The mean time from sending a request to its completion. */
  readonly serviceMs: number;
  /** Its median, which stalls hardly change. */
  readonly medianServiceMs?: number;
  /** How far the responses fell behind an even pace: about the length of the longest stall. */
  readonly stallMs?: number;
  /** The slope of latency over time. In an overloaded queue it is offered load / capacity - 1. */
  readonly growth: number;
  /** The fraction of the requests that waited for a free client. */
  readonly queued: number;
  /** The load generator's lag: how late requests were sent although a client was free. */
  readonly lagP99Ms: number;
  /** The part of `growth` that is due to that lag. */
  readonly lagGrowth: number;
  /** From its start until its last request was sent. */
  readonly span: Span;
  /** Omitted in simulation. */
  readonly harness?: HarnessLoad;
  /** Of all nodes, per response. */
  readonly cost?: ResourceFigures;
  /** The maximum of each figure over the nodes. */
  readonly busiestCost?: ResourceFigures;
  /** The cores that each node used. */
  readonly nodeCores?: Readonly<Record<string, number>>;
  /** The allowance of each node in cores, if they were throttled. */
  readonly nodeCpu?: number;
  /** At its end, on a real cluster that reports its leader. */
  readonly leader?: string;
  /** The new leaderships that were seen while the nodes were throttled. */
  readonly elections?: number;
}

/** A search ends when the highest sustained rate and the next are this close. */
export const resolution = 0.05;

/** The largest latency slope and error rate of a sustained step. */
const tolerance = { growth: 0.03, errors: 0.01 } as const;

export const hasErrors = ({ errors, responses }: Pick<LoadStep, 'errors' | 'responses'>): boolean =>
  responses === 0 || errors > tolerance.errors * (errors + responses);

export type StepOutcome = 'sustained' | 'errors' | 'backlog' | 'latency';

/** `maxP99Ms` is the latency objective. */
export function outcomeOfStep(step: LoadStep, maxP99Ms = Infinity): StepOutcome {
  if (hasErrors(step)) return 'errors';
  if (step.unsent > 0 || step.growth > tolerance.growth) return 'backlog';
  return (step.p99Ms ?? 0) > maxP99Ms ? 'latency' : 'sustained';
}

/** Only the last attempt of a repeated step counts. */
export const lastAttempts = (steps: readonly LoadStep[]): LoadStep[] =>
  steps.filter(({ phase, clients, offered }, at) => {
    const next = steps[at + 1];
    return next?.phase !== phase || next.clients !== clients || next.offered !== offered;
  });

const byOffered = (a: LoadStep, b: LoadStep): number => (a.offered ?? 0) - (b.offered ?? 0);

/** The highest sustained short step and the next higher one. */
export function bracketOf(steps: readonly LoadStep[], maxP99Ms?: number) {
  const open = lastAttempts(steps)
    .filter(({ phase }) => phase === 'rise' || phase === 'refine')
    .sort(byOffered);
  const at = open.findLastIndex((step) => outcomeOfStep(step, maxP99Ms) === 'sustained');
  return { lightest: open[0], sustained: open[at], failed: open[at + 1] };
}

/**
 * The step whose throughput is the capacity, and the lowest overload. They are the same long step
 * if only its backlog grew: that waits in Dissent, while the system serves all that it can. Short
 * steps count only in a search without long ones.
 */
export function limitOf(
  steps: readonly LoadStep[],
  maxP99Ms = Infinity,
): Record<'held' | 'failed', LoadStep | undefined> {
  const all = steps.filter(({ phase }) => phase === 'confirm');
  if (all.length === 0) {
    const { sustained, failed } = bracketOf(steps, maxP99Ms);
    return { held: sustained, failed };
  }
  // A rate is repeated only with more clients.
  const long = all.filter(({ offered }, at) => all[at + 1]?.offered !== offered).sort(byOffered);
  const at = long.findIndex((step) => outcomeOfStep(step, maxP99Ms) !== 'sustained');
  const failed = long[at];
  if (failed === undefined) return { held: long.at(-1), failed };
  const isServing = !hasErrors(failed) && (failed.p99Ms ?? 0) <= maxP99Ms;
  return { held: isServing ? failed : long[at - 1], failed };
}

/** Whether the last two doublings of the clients together gained less than 15 %. */
export function hasPlateaued(probes: readonly LoadStep[]): boolean {
  const [base, ...later] = probes.slice(-3).map(({ throughput }) => throughput);
  return later.length === 2 && Math.max(...later) < 1.15 * (base ?? 0);
}

/**
 * Anything but `system` makes a capacity a lower bound. `search`: it ended before any step failed.
 * `host`: it could not give throttled nodes their allowance.
 */
export type Bottleneck = 'system' | 'clients' | 'harness' | 'proxies' | 'search' | 'host';

/** From this utilization on, a thread or a host counts as saturated. */
export const saturated = 0.9;

/** The harness's and the proxies' fraction of the CPU time that the host has spent. */
export const overheadOf = (load: HarnessLoad): number =>
  (load.cpuSeconds + (load.proxyCpuSeconds ?? 0)) /
  (load.hostUtilization * load.cores * load.seconds);

/** The part of Dissent that lacked CPU time, if any. */
export function cpuBottleneck(load: HarnessLoad): Bottleneck | undefined {
  if (load.eventLoopUtilization >= saturated) return 'harness';
  if ((load.proxyUtilization ?? 0) >= saturated) return 'proxies';
  if (load.hostUtilization < saturated || overheadOf(load) < 0.5) return undefined;
  return (load.proxyCpuSeconds ?? 0) > load.cpuSeconds ? 'proxies' : 'harness';
}

/** The lowest overload. A short step's utilization is noisy, so those within 20 % count too. */
function stepsAround(steps: readonly LoadStep[], failed: LoadStep): LoadStep[] {
  if (failed.phase === 'confirm') return [failed];
  return steps.filter(
    ({ phase, offered = 0 }) =>
      phase !== 'reference' && Math.abs(offered / (failed.offered ?? 0) - 1) <= 0.2,
  );
}

/** Those of them that overloaded the system. */
export function stepsAtLimit(steps: readonly LoadStep[], maxP99Ms?: number): LoadStep[] {
  const { failed } = limitOf(steps, maxP99Ms);
  if (failed === undefined) return [];
  return stepsAround(steps, failed).filter(({ offered = 0 }) => offered >= (failed.offered ?? 0));
}

/**
 * By the mean of the cores that each node used in these steps. Undefined if that was not measured.
 */
export function busiestNodeOf(steps: readonly LoadStep[]) {
  const readings = steps.flatMap(({ nodeCores = {} }) => Object.entries(nodeCores));
  const [first, ...others] = [...Map.groupBy(readings, ([node]) => node)]
    .map(([node, own]) => ({ node, cores: meanOf(own.map(([, cores]) => cores)) }))
    .sort((a, b) => b.cores - a.cores);
  return first && { ...first, others: others.map(({ cores }) => cores) };
}

/**
 * From this fraction on, a node has used up its allowance. In a short step, a clock tick is a tenth
 * of it.
 */
export const exhausted = 0.85;

/**
 * Undefined unless the nodes were throttled, and either one of them or the host ran out of CPU
 * time.
 */
function throttledBottleneck(overloads: readonly LoadStep[]): Bottleneck | undefined {
  const allowance = overloads[0]?.nodeCpu;
  if (allowance === undefined) return undefined;
  const isSaturated = (name: `${'eventLoop' | 'proxy' | 'host'}Utilization`): boolean =>
    meanOf(overloads.map(({ harness }) => harness?.[name] ?? 0)) >= saturated;
  // A node that batches can use its whole allowance at any load, so these two come first.
  if (isSaturated('eventLoopUtilization')) return 'harness';
  if (isSaturated('proxyUtilization')) return 'proxies';
  if ((busiestNodeOf(overloads)?.cores ?? 0) >= exhausted * allowance) return 'system';
  return isSaturated('hostUtilization') ? 'host' : undefined;
}

/** Whether the step would have been sustained without the load generator's lag. */
function isDueToLag(step: LoadStep, maxP99Ms: number | undefined): boolean {
  const growth = step.growth - step.lagGrowth;
  const unsent = step.queued > 0 ? step.unsent : 0;
  const p99Ms = (step.p99Ms ?? 0) - step.lagP99Ms;
  return outcomeOfStep({ ...step, growth, unsent, p99Ms }, maxP99Ms) === 'sustained';
}

const typicalServiceMs = (step: LoadStep): number => step.medianServiceMs ?? step.serviceMs;

/** Whether requests waited for clients in this overload, although nothing queued in the system. */
export function isPoolLimited(steps: readonly LoadStep[], failed: LoadStep): boolean {
  const rises = steps.filter((step) => step.phase === 'rise' && !hasErrors(step));
  const idleMs = Math.min(...rises.map(typicalServiceMs));
  return failed.queued >= 0.01 && typicalServiceMs(failed) < 1.5 * idleMs;
}

/**
 * Requests wait for clients in every overload. The clients are its cause if more of them still
 * helped, or if nothing queued in the system.
 */
function lacksClients(steps: readonly LoadStep[], failed: LoadStep): boolean {
  if (failed.queued < 0.01 || hasErrors(failed)) return false;
  const probes = lastAttempts(steps).filter(({ phase }) => phase === 'probe');
  const [last = 0, ...earlier] = probes.map(({ throughput }) => throughput).reverse();
  const isScaling =
    earlier.length > 0 && !hasPlateaued(probes) && last > 1.1 * Math.max(...earlier);
  // Stalls in earlier probes look like scaling too. By Little's law, more clients did not help if
  // the service time grew with their number.
  const pace = (step: LoadStep): number => step.clients / typicalServiceMs(step);
  const smaller = probes.filter(({ clients }) => clients < failed.clients);
  const hasGained = smaller.every((probe) => pace(failed) > 1.1 * pace(probe));
  return (isScaling && (hasGained || failed.phase !== 'confirm')) || isPoolLimited(steps, failed);
}

export interface RunCapacity {
  /** 0 if no step was sustained. */
  readonly perSecond: number;
  readonly bottleneck: Bottleneck;
  readonly clients: number;
}

/** Undefined if the run ended before its first open-loop step. */
export function capacityOf(steps: readonly LoadStep[], maxP99Ms?: number): RunCapacity | undefined {
  const { lightest } = bracketOf(steps, maxP99Ms);
  const { held, failed } = limitOf(steps, maxP99Ms);
  if (lightest === undefined) return undefined;
  const found = { perSecond: held?.throughput ?? 0, clients: (held ?? lightest).clients };
  if (failed === undefined) return { ...found, bottleneck: 'search' };
  const byCpu =
    throttledBottleneck(stepsAtLimit(steps, maxP99Ms)) ??
    stepsAround(steps, failed)
      .map(({ harness }) => harness && cpuBottleneck(harness))
      .find(Boolean);
  if (byCpu !== undefined) return { ...found, bottleneck: byCpu };
  if (isDueToLag(failed, maxP99Ms)) return { ...found, bottleneck: 'harness' };
  return { ...found, bottleneck: lacksClients(steps, failed) ? 'clients' : 'system' };
}
