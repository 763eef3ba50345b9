/**
 * The long steps that end a capacity search. A short step can fall between two stalls of a system,
 * or into one, so it only suggests where the limit is.
 */

import {
  bracketOf,
  capacityOf,
  hasErrors,
  isPoolLimited,
  type LoadStep,
  limitOf,
  outcomeOfStep,
  resolution,
} from '#packages/core/metrics/capacity';
import { type Steps, stallMultiple } from './step.ts';

export interface ConfirmOptions {
  /** The shortest and the longest length of a step. */
  readonly ms: number;
  readonly maxMs: number;
  readonly maxClients: number;
  readonly maxP99Ms?: number | undefined;
}

/** The offered load that keeps a system saturated, relative to its best throughput so far. */
const overload = 1.3;

const maxSteps = 8;

/**
 * Yields the longer load steps that confirm a capacity. `earlier` are the short open-loop steps.
 */
export function* confirm(earlier: readonly LoadStep[], options: ConfirmOptions): Steps {
  const { maxMs, maxClients, maxP99Ms } = options;
  const steps = [...earlier];
  let clients = Math.max(...steps.map((step) => step.clients));
  let offered = firstRate(steps, maxP99Ms);
  for (let count = 0; offered !== undefined && count < maxSteps; count += 1) {
    const stallMs = Math.max(...steps.map((step) => step.stallMs ?? 0));
    const ms = Math.min(maxMs, Math.max(options.ms, stallMultiple * stallMs));
    const step = yield { phase: 'confirm', clients, offered, ms, maxMs };
    if (step.responses === 0) return;
    steps.push(step);
    // A lower rate would only refine a lower bound, which a smaller allowance avoids.
    const { bottleneck } = capacityOf(steps, maxP99Ms) ?? {};
    if (step.nodeCpu && (bottleneck === 'harness' || bottleneck === 'host')) return;
    // A stall during the probes looks like a plateau, which leaves the pool too small.
    const needsClients = outcomeOfStep(step) === 'backlog' && isPoolLimited(steps, step);
    if (needsClients && clients < maxClients) clients = Math.min(4 * clients, maxClients);
    else offered = nextRate(steps, maxP99Ms);
  }
}

/**
 * An overload measures the capacity in one step, unless it causes errors or misses an objective.
 */
function firstRate(steps: readonly LoadStep[], maxP99Ms?: number): number | undefined {
  const { sustained, failed } = bracketOf(steps, maxP99Ms);
  if (maxP99Ms !== undefined || (failed && hasErrors(failed))) return sustained?.offered;
  return overload * Math.max(...steps.map(({ throughput }) => throughput));
}

/** Undefined once the capacity is known. */
function nextRate(steps: readonly LoadStep[], maxP99Ms?: number): number | undefined {
  const { held, failed } = limitOf(steps, maxP99Ms);
  const [low, high] = [held?.offered ?? 0, failed?.offered ?? Infinity];
  // The strides grow, because a stall during the probes can leave the first rate far off.
  const tries = steps.filter(({ phase }) => phase === 'confirm').length;
  if (held === undefined) {
    const factor = Math.max(0.5, 1 - resolution * tries ** 2);
    return factor * Math.max(failed?.throughput ?? 0, high / 2);
  }
  // A short step may have failed by chance, so only a long one bounds the capacity.
  if (failed === undefined) {
    const suggested = bracketOf(steps, maxP99Ms).failed?.offered ?? 0;
    return suggested > low ? suggested : overload ** tries * low;
  }
  return high > (1 + resolution) * low ? (low + high) / 2 : undefined;
}
