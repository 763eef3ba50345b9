/** A constant open-loop load around one brief fault, which lasts until the backlog has cleared. */

import { type BacklogSample, type BacklogTrace, clearingOf } from '#packages/core/metrics/backlog';
import type { StepPlan, Steps } from './step.ts';

export interface SteadyOptions {
  readonly offered: number;
  readonly clients: number;
  /**
   * When the fault is due. The first half of the time until then is a warm-up, and the second the
   * baseline.
   */
  readonly faultMs: number;
  /** How long the backlog may take to clear after the healing. */
  readonly waitMs: number;
  readonly isHealed: () => boolean;
  /** Throttles the nodes after the warm-up. Omitted without an allowance. */
  readonly throttle?: (() => void) | undefined;
  readonly onTrace: (trace: BacklogTrace) => void;
}

const sampleMs = 50;

/**
 * Yields a constant load, and samples its backlog until that has cleared after the heal, or the
 * wait ends.
 */
export function* steadySteps(options: SteadyOptions): Steps {
  const { offered, clients, faultMs, waitMs, isHealed, onTrace } = options;
  const samples: BacklogSample[] = [];
  let trace: BacklogTrace | undefined;
  let nextNs: number | undefined = 0;
  const watch: StepPlan['watch'] = (step, nowNs) => {
    if (nextNs === undefined || nowNs < nextNs) return nextNs;
    const ms = Math.round(nowNs / 1e6);
    samples.push({ ms, backlog: step.backlog(nowNs), ...step.counts });
    nextNs = nowNs + sampleMs * 1e6;
    if (isHealed()) trace ??= { offered, faultMs, healedMs: ms, samples };
    if (trace === undefined || samples.length % 10 !== 0) return nextNs;
    const { outcome, ms: waitedMs } = clearingOf(trace);
    if (outcome === 'cleared' || outcome === 'overloaded' || waitedMs >= waitMs) nextNs = undefined;
    return nextNs;
  };
  yield { phase: 'warm-up', clients, ms: faultMs / 2 };
  options.throttle?.();
  yield { phase: 'rise', clients, offered, ms: Infinity, watch };
  if (trace !== undefined) onTrace(trace);
}
