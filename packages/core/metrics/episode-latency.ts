/**
 * The latency by which systems are compared. It includes slow failures, or a system could improve
 * its quantiles by failing its slow requests.
 */

import { partitionPoint } from '../search.ts';
import type { Access, Attempts } from './attempts.ts';
import { timeoutShareMin } from './blocked.ts';
import { firstAtLeast } from './gaps.ts';
import { quantiles } from './latency.ts';
import { outcomeCodes } from './outcome-codes.ts';
import type { Span } from './waits.ts';

/**
 * A p99 of so few is noisy, but a comparison averages it over the rounds and reports the interval.
 */
const fewestForP99 = 200;

/**
 * Returns a function from a failed request to the earliest time at which a retry could have
 * succeeded: that of its failure, or the end of the outage in which it failed.
 */
function retryTimes(attempts: Attempts): (at: number) => number {
  const { completionNs, lastNs } = attempts;
  const byAccess = new Map<Access, readonly Span[]>();
  return (at) => {
    const failedNs = completionNs[at] as number;
    if (Number.isNaN(failedNs)) return lastNs;
    const access = attempts.accessOf(at);
    const outages = byAccess.get(access) ?? [
      ...attempts.outages(access).within({ fromNs: 0, toNs: lastNs }),
    ];
    byAccess.set(access, outages);
    const begun = partitionPoint(outages.length, (i) => (outages[i] as Span).fromNs <= failedNs);
    return Math.max(failedNs, outages[begun - 1]?.toNs ?? 0);
  };
}

export interface Latency {
  readonly p50: number | null;
  readonly p99: number | null;
  /** The quantiles that are only the time after which a client gave up. */
  readonly timedOut: readonly ('p50' | 'p99')[];
}

/**
 * Of the operations that were invoked in one of the spans, and with `isCompleted` also completed in
 * it. Null if there are too few.
 */
export function latencyIn(
  attempts: Attempts,
  spans: readonly Span[],
  { isCompleted = false, opTimeoutMs = Infinity } = {},
): Latency {
  const { invokeNs, completionNs, outcome, isServed } = attempts;
  const retryNs = retryTimes(attempts);
  const successes: number[] = [];
  const failures: number[] = [];
  const timeouts = new Set<number>();
  for (const { fromNs, toNs } of spans) {
    const end = firstAtLeast(invokeNs, toNs);
    for (let at = firstAtLeast(invokeNs, fromNs); at < end; at += 1) {
      const isOk = outcome[at] === outcomeCodes.ok;
      if (!isOk && isServed[at] === 1) continue;
      const doneNs = isOk ? (completionNs[at] as number) : retryNs(at);
      if (isCompleted && doneNs > toNs) continue;
      const ms = (doneNs - (invokeNs[at] as number)) / 1e6;
      (isOk ? successes : failures).push(ms);
      if (!isOk && doneNs === completionNs[at] && ms >= timeoutShareMin * opTimeoutMs)
        timeouts.add(ms);
    }
  }
  const ofSuccesses = successes.length === 0 ? undefined : quantiles(Float64Array.from(successes));
  // Only failures above the quantile count, because quick rejections would lower it.
  const quantile = (name: 'p50' | 'p99'): number | null => {
    const slow = failures.filter((ms) => ms > (ofSuccesses?.[name] ?? attempts.outageThresholdMs));
    if (slow.length === 0) return ofSuccesses?.[name] ?? null;
    return quantiles(Float64Array.from(successes.concat(slow)))[name];
  };
  const hasP99 = successes.length + failures.length >= fewestForP99;
  const found = { p50: quantile('p50'), p99: hasP99 ? quantile('p99') : null };
  const names = ['p50', 'p99'] as const;
  return { ...found, timedOut: names.filter((name) => timeouts.has(found[name] ?? -1)) };
}
