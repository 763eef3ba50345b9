/**
 * The outage threshold: a wait that ends in a response sooner is latency, not downtime. Unless the
 * user sets it, it is twice the fault-free latency, rounded up to one of `derivedThresholdsMs`.
 */

import type { History } from '../history/operation.ts';
import { type Access, type Attempts, accesses, attemptsOf } from './attempts.ts';
import { firstAtLeast } from './gaps.ts';
import { isAnswer } from './outcome-codes.ts';
import { type Span, shortestOutageMs } from './waits.ts';
import { measuredSpan, type Workload } from './warm-up.ts';

export interface OutageThreshold {
  readonly ms: number;
  /** The user set it; otherwise it was derived. */
  readonly isSet?: true;
}

/**
 * Coarse, so that runs of one system agree. The upper limit keeps a system that is slow throughout
 * from hiding long outages.
 */
export const derivedThresholdsMs = Array.from({ length: 10 }, (_, i) => (i + 1) * shortestOutageMs);

/**
 * The first span ends at the first fault, and may be empty. A failed injection may have had an
 * effect.
 */
export function faultFreeSpans({ faults, workloadEndNs }: Workload): Span[] {
  const disturbed = faults
    .filter(({ outcome }) => outcome.kind !== 'skipped')
    .map(({ startNs, begunNs = startNs, endNs }) => ({ begunNs, endNs }))
    .sort((a, b) => a.begunNs - b.begunNs);
  const spans: Span[] = [];
  let fromNs = -Infinity;
  for (const { begunNs, endNs } of disturbed) {
    spans.push({ fromNs, toNs: Math.min(begunNs, workloadEndNs) });
    fromNs = Math.max(fromNs, endNs);
  }
  return [...spans, { fromNs, toNs: workloadEndNs }];
}

/**
 * From the upper quartile of the latency; Infinity with fewer than two samples. The sampled
 * requests do not overlap, so a stall is one sample however many requests it delays, and the
 * slowest sample never decides.
 */
function thresholdIn(attempts: Attempts, access: Access, spans: readonly Span[]): number {
  const { invokeNs, completionNs, outcome } = attempts;
  const counts = derivedThresholdsMs.map(() => 0);
  for (const { fromNs, toNs } of spans) {
    let idleNs = fromNs;
    for (let at = firstAtLeast(invokeNs, fromNs); (invokeNs[at] as number) < toNs; at += 1) {
      const sentNs = invokeNs[at] as number;
      const doneNs = completionNs[at] as number;
      if (sentNs < idleNs || doneNs > toNs) continue;
      if (!isAnswer(outcome[at]) || attempts.accessOf(at) !== access) continue;
      idleNs = doneNs;
      const steps = Math.floor((2 * (doneNs - sentNs)) / 1e6 / shortestOutageMs);
      const bin = Math.max(0, Math.min(counts.length - 1, steps));
      counts[bin] = (counts[bin] as number) + 1;
    }
  }
  const samples = counts.reduce((sum, count) => sum + count);
  let rank = Math.floor(0.75 * (samples - 1));
  for (const [bin, count] of samples < 2 ? [] : counts.entries()) {
    if (rank < count) return derivedThresholdsMs[bin] as number;
    rank -= count;
  }
  return Infinity;
}

/**
 * Of reads or writes, whichever are slower. The lower of two estimates counts, before the first
 * fault and over all fault-free time after the warm-up, so that neither a slow start nor a slow
 * recovery raises it.
 */
export function derivedThresholdMs(attempts: Attempts, workload: Workload): number {
  const spans = faultFreeSpans(workload);
  const warmNs = measuredSpan(attempts, workload).fromNs;
  const warm = spans.map(({ fromNs, toNs }) => ({ fromNs: Math.max(fromNs, warmNs), toNs }));
  const byAccess = accesses.map((access) =>
    Math.min(...[spans.slice(0, 1), warm].map((part) => thresholdIn(attempts, access, part))),
  );
  return Math.max(shortestOutageMs, ...byAccess.filter(Number.isFinite));
}

/** The attempts of a run, with its outage threshold. */
export function measuredAttempts(run: Workload & { readonly history: History }): Attempts {
  const attempts = attemptsOf(run.history);
  attempts.outageThresholdMs = run.outageThresholdMs ?? derivedThresholdMs(attempts, run);
  return attempts;
}

/**
 * One threshold for several systems: that of the slowest. Each has the median of its runs, so that
 * one slow run does not raise it.
 */
export function commonThresholdMs(
  runs: readonly { readonly system: string; readonly outageThresholdMs?: number | undefined }[],
): number {
  const medians = [...Map.groupBy(runs, ({ system }) => system).values()].flatMap((own) => {
    const sorted = own.flatMap((run) => run.outageThresholdMs ?? []).sort((a, b) => a - b);
    return sorted[(sorted.length - 1) >> 1] ?? [];
  });
  return medians.length === 0 ? shortestOutageMs : Math.max(...medians);
}
