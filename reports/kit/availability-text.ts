/**
 * Reads and writes in words, wherever their availability differs: a system that still serves reads
 * can hide a write outage.
 */

import { derivedThresholdsMs, type OutageThreshold } from '#packages/core/metrics/outage-threshold';
import type { Availability, Load, Uptime } from '#packages/core/metrics/types';
import { downtimesDiffer, shortestOutageMs } from '#packages/core/metrics/waits';
import { duration, percent, significant } from './text.ts';

/** `400 ms, from the fault-free latency`. */
export function thresholdText({ ms, isSet }: OutageThreshold): string {
  if (isSet) return `${duration(ms)}, as requested`;
  if (ms === 0) return 'none, every wait counts';
  if (ms <= shortestOutageMs) return duration(ms);
  return ms === derivedThresholdsMs.at(-1)
    ? `${duration(ms)}, the upper limit: responses were slow even without faults (see --outage-threshold)`
    : `${duration(ms)}, from the fault-free latency`;
}

export const runThresholdText = ({ windowMs, isWindowSet }: Availability): string =>
  thresholdText({ ms: windowMs, ...(isWindowSet && { isSet: true }) });

/** Returns the sentence for a report of many runs, if they share a threshold. */
export const thresholdNote = (threshold: OutageThreshold | undefined): string[] =>
  threshold === undefined ? [] : [`Outage threshold of all runs: ${thresholdText(threshold)}.`];

/** Empty unless they differ. */
export function readsAndWrites(
  availability: Availability | undefined,
): readonly (readonly ['reads' | 'writes', Uptime])[] {
  const { reads, writes } = availability ?? {};
  if (reads === undefined || writes === undefined) return [];
  const differ =
    downtimesDiffer(reads.lostMs ?? 0, writes.lostMs ?? 0) ||
    downtimesDiffer(reads.longestOutageMs, writes.longestOutageMs);
  return differ
    ? [
        ['reads', reads],
        ['writes', writes],
      ]
    : [];
}

/** A downtime or an outage of `uptime`: `at least 4.2 s` if the end of the workload cut it off. */
export const downtimeText = (ms: number | null | undefined, uptime: Uptime | undefined): string =>
  `${uptime?.isLowerBound ? 'at least ' : ''}${duration(ms ?? null)}`;

export const uptimeInWords = (uptime: Uptime): string =>
  `${percent(uptime.fraction)}, longest outage ${downtimeText(uptime.longestOutageMs, uptime)}`;

/** `reads 0 ms, writes 478 ms`; empty unless they differ. */
export const downtimeByAccess = (availability: Availability | undefined): string =>
  readsAndWrites(availability)
    .map(([name, own]) => `${name} ${downtimeText(own.lostMs ?? 0, own)}`)
    .join(', ');

/** `198/s of 200/s offered`. */
export const throughputText = ({ throughput, offered }: Load): string =>
  `${significant(throughput)}/s${offered === undefined ? '' : ` of ${significant(offered)}/s offered`}`;

export const loadText = (load: Load): string =>
  `${throughputText(load)}, after a warm-up of ${duration(load.warmUpMs)}`;
