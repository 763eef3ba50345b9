/**
 * The warm-up. The first requests open connections and sessions and run uncompiled code, which is
 * not an outage of the system. They are recorded and checked like all others; only the metrics
 * exclude them.
 */

import { type Attempts, accesses } from './attempts.ts';
import type { FaultWindow } from './faults.ts';
import { isAnswer } from './outcome-codes.ts';
import type { Span } from './waits.ts';

export interface Workload {
  readonly faults: readonly FaultWindow[];
  /** When the workload ended and the healing for the final operations began, ns. */
  readonly workloadEndNs: number;
  /** Clients began before the cluster was ready, as they do in simulation. */
  readonly isColdStart?: boolean;
  /** The nodes were throttled from then on, which ends the warm-up. */
  readonly throttledFromNs?: number | undefined;
  /** If omitted, it is derived from the fault-free latency. */
  readonly outageThresholdMs?: number | undefined;
}

/** A longer wait is an outage, also at the start. */
const longestWarmUpNs = 1e9;

/**
 * The last response to a read or write that was invoked before the first response to one of its
 * kind; 0 if one kind had none in time.
 */
function warmNs(attempts: Attempts, limitNs: number): number {
  const { invokeNs, completionNs, outcome } = attempts;
  const firstResponseNs = new Map<string, number>();
  let endNs = 0;
  for (let at = 0; (invokeNs[at] as number) < limitNs; at += 1) {
    const invokedNs = invokeNs[at] as number;
    const access = attempts.accessOf(at);
    const responseNs = isAnswer(outcome[at]) ? (completionNs[at] as number) : Infinity;
    const firstNs = Math.min(firstResponseNs.get(access) ?? Infinity, responseNs);
    firstResponseNs.set(access, firstNs);
    if (invokedNs <= firstNs && responseNs < Infinity) endNs = Math.max(endNs, responseNs);
  }
  const isServed = accesses.every((access) => (firstResponseNs.get(access) ?? 0) < limitNs);
  return isServed ? Math.min(endNs, limitNs) : 0;
}

/**
 * From the end of the warm-up to the end of the workload. The warm-up ends at the first fault at
 * the latest, and lasts no longer than a second, or than a quarter of the workload; there is none
 * if reads or writes get no response in that time. After a cold start these limits count from the
 * first response: start-up is not an outage, unless the cluster never responds.
 */
export function measuredSpan(attempts: Attempts, workload: Workload): Span {
  const { faults, workloadEndNs: toNs, isColdStart = false } = workload;
  if (workload.throttledFromNs !== undefined) return { fromNs: workload.throttledFromNs, toNs };
  const firstNs = Math.min(attempts.invokeNs[0] ?? toNs, toNs);
  const responseNs = attempts.answerNs[0] ?? Infinity;
  if (responseNs >= toNs) return { fromNs: firstNs, toNs };
  const readyNs = isColdStart ? responseNs : firstNs;
  const limitNs = readyNs + Math.min(longestWarmUpNs, (toNs - readyNs) / 4);
  const fromNs = faults.reduce(
    (ns, { outcome, startNs, begunNs = startNs }) =>
      outcome.kind === 'installed' ? Math.min(ns, begunNs) : ns,
    Math.max(readyNs, warmNs(attempts, limitNs)),
  );
  return { fromNs: Math.max(firstNs, fromNs), toNs };
}

/**
 * The latency of real processes keeps falling for about this long, while their code is compiled.
 */
const compilationNs = 2e9;

/** The earliest time at which latency counts as that without faults. */
export const baselineFromNs = (attempts: Attempts, { isColdStart }: Workload): number =>
  (attempts.invokeNs[0] ?? 0) + (isColdStart === true ? 0 : compilationNs);
