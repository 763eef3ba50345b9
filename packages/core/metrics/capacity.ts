/** Capacity: the highest throughput among the load steps that a system sustained, and what kept it from sustaining the next one. */

import type { HarnessLoad, ResourceFigures } from './usage.ts';
import type { Span } from './waits.ts';

/** An interval of constant load. */
export interface LoadStep {
  /** `warm-up` and `probe` are closed loops. `rise` and `refine` are open loops. */
  readonly phase: 'warm-up' | 'probe' | 'rise' | 'refine';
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

/** The highest sustained step and the next higher one. A failure below a sustained step was transient. */
export function bracketOf(steps: readonly LoadStep[], maxP99Ms?: number) {
  const open = lastAttempts(steps)
    .filter(({ offered }) => offered !== undefined)
    .sort((a, b) => (a.offered ?? 0) - (b.offered ?? 0));
  const at = open.findLastIndex((step) => outcomeOfStep(step, maxP99Ms) === 'sustained');
  return { lightest: open[0], sustained: open[at], failed: open[at + 1] };
}

/** Whether the last two doublings of the clients together gained less than 15 %. */
export function hasPlateaued(probes: readonly LoadStep[]): boolean {
  const [base, ...later] = probes.slice(-3).map(({ throughput }) => throughput);
  return later.length === 2 && Math.max(...later) < 1.15 * (base ?? 0);
}

/** Anything but `system` makes a capacity a lower bound. `search`: it ended before any step failed. */
export type Bottleneck = 'system' | 'clients' | 'harness' | 'proxies' | 'search';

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

/** Whether the step would have been sustained without the load generator's lag. */
function isDueToLag(step: LoadStep, maxP99Ms: number | undefined): boolean {
  const growth = step.growth - step.lagGrowth;
  const unsent = step.queued > 0 ? step.unsent : 0;
  const p99Ms = (step.p99Ms ?? 0) - step.lagP99Ms;
  return outcomeOfStep({ ...step, growth, unsent, p99Ms }, maxP99Ms) === 'sustained';
}

/** Requests wait for clients in every overload. The clients are its cause if more of them still helped, or if nothing queued in the system. */
function lacksClients(steps: readonly LoadStep[], failed: LoadStep, lightest: LoadStep): boolean {
  if (failed.queued < 0.01 || hasErrors(failed)) return false;
  const probes = lastAttempts(steps).filter(({ phase }) => phase === 'probe');
  const [last = 0, ...earlier] = probes.map(({ throughput }) => throughput).reverse();
  const isScaling = !hasPlateaued(probes) && last > 1.1 * Math.max(0, ...earlier);
  return isScaling || failed.serviceMs < 1.5 * lightest.serviceMs;
}

export interface RunCapacity {
  /** 0 if no step was sustained. */
  readonly perSecond: number;
  readonly bottleneck: Bottleneck;
  readonly clients: number;
}

/** Undefined if the run ended before its first open-loop step. */
export function capacityOf(steps: readonly LoadStep[], maxP99Ms?: number): RunCapacity | undefined {
  const { lightest, sustained, failed } = bracketOf(steps, maxP99Ms);
  if (lightest === undefined) return undefined;
  const found = { perSecond: sustained?.throughput ?? 0, clients: (sustained ?? lightest).clients };
  if (failed === undefined) return { ...found, bottleneck: 'search' };
  // One step's utilization is noisy, so its neighbours count too.
  const [byCpu] = steps
    .filter(({ offered = 0 }) => Math.abs(offered / (failed.offered ?? 0) - 1) <= 0.2)
    .flatMap(({ harness }) => (harness && cpuBottleneck(harness)) ?? []);
  if (byCpu !== undefined) return { ...found, bottleneck: byCpu };
  if (isDueToLag(failed, maxP99Ms)) return { ...found, bottleneck: 'harness' };
  return { ...found, bottleneck: lacksClients(steps, failed, lightest) ? 'clients' : 'system' };
}
