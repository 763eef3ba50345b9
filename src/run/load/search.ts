/**
 * The search for a system's capacity, as a coroutine that yields the next load step and receives
 * its measurements.
 *
 *     warm-up   a few clients, until the cluster serves
 *               (before a throttle also many clients, for the JIT, and then a reference rate)
 *     probe     closed loops with twice the clients each, until throughput levels off
 *     rise      open loops at fractions of that throughput, and beyond it until one is not sustained
 *     refine    bisection between the highest sustained rate and the next
 *     confirm   long steps, which alone decide the result
 *
 * The probes size the client pool: too few clients would limit a fast system, and too many would
 * time out in the queue of a slow one.
 */

import {
  bracketOf,
  cpuBottleneck,
  hasErrors,
  hasPlateaued,
  type LoadStep,
  resolution,
} from '#packages/core/metrics/capacity';
import { confirm } from './confirm.ts';
import type { StepPlan, Steps } from './step.ts';

export interface SearchOptions {
  readonly stepMs: number;
  readonly maxClients: number;
  readonly opTimeoutMs: number;
  readonly maxP99Ms?: number | undefined;
  /** The warm-up lasts until this holds. */
  readonly isReady: () => boolean;
  /** Throttles the nodes. Omitted without an allowance. */
  readonly throttle?: (() => void) | undefined;
  /** The rate at which costs are measured before that. */
  readonly referenceRate?: number | undefined;
  /** Whether the search ends once it can only find a lower bound. */
  readonly endsAtLowerBound?: boolean | undefined;
  /** Whether it ends at an election under the throttle, because it will be repeated. */
  readonly endsAtElection?: boolean | undefined;
}

const fractions = [0.1, 0.3, 0.5, 0.7, 0.85, 1, 1.15];

const warmUpClients = 256;

/**
 * Throttled probes are too noisy to show a plateau. They end once requests queue for several of the
 * throttle's periods, so that nodes have work whenever they run. Longer queues delay heartbeats.
 */
const throttledQueueMs = 120;

const limits = { warmUps: 5, extraRises: 12, refinements: 5, retries: 2 } as const;

/**
 * The length of a long step, in short ones. Throttled systems are fast, so they reach their
 * snapshots sooner, and their histories take long to check.
 */
const longSteps = {
  unthrottled: { least: 16, most: 80 },
  throttled: { least: 7, most: 14 },
} as const;

/**
 * Yields the load steps of a capacity search. With `endsAtElection`, a step with an election is the
 * last.
 */
export function* searchSteps(options: SearchOptions): Steps {
  const steps = allSteps(options);
  for (let next = steps.next(); !next.done;) {
    const step = yield next.value;
    if (options.endsAtElection && step.elections) return;
    next = steps.next(step);
  }
}

function* allSteps(options: SearchOptions): Steps {
  const { stepMs } = options;
  const sizes = poolSizes(options.maxClients);
  const warm = yield* warmUp(sizes[0] ?? 1, options);
  if (options.throttle) yield* beforeThrottling(warm, options);
  options.throttle?.();
  const { clients, peak, idleMs, loadedMs } = yield* probe(sizes, warm, options);
  // A slow or distant system needs longer steps for a backlog to show, and one that batches for its
  // queue to settle. Under a throttle, short steps only draw the curve.
  const settleMs = options.throttle ? 0 : Math.min(10 * loadedMs, 2 * stepMs);
  const neededMs = peak === 0 ? 0 : Math.max((100 * 1000) / peak, 10 * idleMs, settleMs);
  const ms = Math.min(Math.max(stepMs, neededMs), 10 * stepMs);
  if (peak === 0) {
    yield { phase: 'rise', clients, ms, offered: (clients * 1000) / ms };
    return;
  }
  const steps = yield* rise({ clients, peak, ms }, options);
  if (isFutile(steps, options)) return;
  const { least, most } = longSteps[options.throttle ? 'throttled' : 'unthrottled'];
  const longMs = Math.max(least * stepMs, 4 * ms);
  yield* confirm(steps, { ...options, ms: longMs, maxMs: Math.max(longMs, most * stepMs) });
}

function isFutile(
  steps: readonly LoadStep[],
  { maxP99Ms, endsAtLowerBound }: SearchOptions,
): boolean {
  const { sustained, failed } = bracketOf(steps, maxP99Ms);
  return Boolean(endsAtLowerBound && sustained && failed?.harness && cpuBottleneck(failed.harness));
}

function* rise(
  { clients, peak, ms }: { readonly clients: number; readonly peak: number; readonly ms: number },
  options: SearchOptions,
): Steps<LoadStep[]> {
  const { maxP99Ms } = options;
  const steps: LoadStep[] = [];
  // Light loads only show latency, which means little under a throttle.
  for (const fraction of options.throttle ? fractions.slice(2) : fractions) {
    steps.push(yield { phase: 'rise', clients, ms, offered: fraction * peak });
    if (isFutile(steps, options)) return steps;
  }
  let pool = clients;
  for (let i = 0; i < limits.extraRises; i += 1) {
    const { sustained, failed } = bracketOf(steps, maxP99Ms);
    if (failed !== undefined) break;
    // The system has become faster since the probes, as after JIT compilation, so their pool may be
    // too small.
    pool = Math.min(2 * pool, 4 * clients, options.maxClients);
    const offered = 1.2 * (sustained?.offered ?? peak);
    steps.push(yield* withNewClients({ phase: 'rise', clients: pool, ms, offered }, options));
  }
  if (options.throttle && bracketOf(steps).sustained) return steps;
  for (let i = 0; i < limits.refinements && !isFutile(steps, options); i += 1) {
    const { sustained, failed } = bracketOf(steps, maxP99Ms);
    const [low, high] = [sustained?.offered ?? 0, failed?.offered ?? 0];
    const offered = (low + high) / 2;
    // A handful of requests could meet an objective by chance.
    if (high <= (1 + resolution) * low || offered * ms < 10 * 1000) break;
    steps.push(yield { phase: 'refine', clients: pool, ms, offered });
  }
  return steps;
}

/** Ascending by factors of two, from about 8. A small maximum still gets three sizes. */
function poolSizes(maxClients: number): number[] {
  const sizes = [maxClients];
  for (let size = maxClients >> 1; size >= (sizes.length < 3 ? 1 : 8); size >>= 1) {
    sizes.unshift(size);
  }
  return sizes;
}

function* warmUp(clients: number, options: SearchOptions): Steps<LoadStep> {
  const { stepMs: ms, isReady, throttle } = options;
  while (!isReady()) yield { phase: 'warm-up', clients, ms };
  for (let count = 1; ; count += 1) {
    const step = yield { phase: 'warm-up', clients, ms };
    // This step sizes the throttled ones, so it must not include the wait for the first leader.
    const hasWaited = throttle && (step.p99Ms ?? 0) > ms / 2;
    if (!(hasErrors(step) || hasWaited) || count === limits.warmUps) return step;
  }
}

/** A throttled node would take minutes to compile its hot code. */
function* beforeThrottling(
  warm: LoadStep,
  { stepMs, maxClients, referenceRate }: SearchOptions,
): Steps {
  // More clients would time out in the queue of a slow system.
  const clients = Math.min(maxClients, warmUpClients, Math.ceil(warm.throughput / 2) || 1);
  const plan = { clients, ms: 2 * stepMs };
  yield { ...plan, phase: 'warm-up' };
  if (referenceRate !== undefined) yield { ...plan, phase: 'reference', offered: referenceRate };
}

/**
 * Repeats a step with errors, unless requests are timing out. A client's first requests can fail
 * without any overload: the server has closed its idle connection, or it is redirected and must
 * start a client program.
 */
function* withNewClients(
  plan: StepPlan,
  { opTimeoutMs }: Pick<SearchOptions, 'opTimeoutMs'>,
): Steps<LoadStep> {
  for (let retries = 0; ; retries += 1) {
    const step = yield plan;
    const isTransient = hasErrors(step) && step.responses > 0 && step.serviceMs <= opTimeoutMs / 4;
    if (!isTransient || retries === limits.retries) return step;
  }
}

function* probe(
  sizes: readonly number[],
  warm: LoadStep,
  { stepMs, opTimeoutMs, throttle }: SearchOptions,
): Steps<{ clients: number; peak: number; idleMs: number; loadedMs: number }> {
  const probes: LoadStep[] = [];
  for (const clients of sizes) {
    const step = yield* withNewClients(
      { phase: 'probe', clients, ms: stepMs / 2 },
      { opTimeoutMs },
    );
    probes.push(step);
    // New connections can overflow a throttled node's listen backlog, which only the tail shows.
    const isFull = throttle
      ? (step.p50Ms ?? 0) > throttledQueueMs + warm.serviceMs || (step.p99Ms ?? 0) > opTimeoutMs / 4
      : hasPlateaued(probes);
    if (hasErrors(step) || isFull || step.serviceMs > opTimeoutMs / 4) break;
  }
  const peak = Math.max(...probes.map(({ throughput }) => throughput));
  // Some systems lose throughput under too many clients.
  const good = probes.filter(({ throughput }) => throughput >= 0.8 * peak);
  const { clients = 1, serviceMs: loadedMs = 0 } =
    good.findLast((step) => !hasErrors(step)) ?? good[0] ?? {};
  return { clients, peak, loadedMs, idleMs: Math.min(...probes.map(({ serviceMs }) => serviceMs)) };
}
