/** Outages and downtime by brute force, straight from their definitions. */

import type { History } from '#packages/core/history/operation';

const windowNs = 100e6;

interface Wait {
  readonly fromNs: number;
  readonly toNs: number;
}

interface Request extends Wait {
  readonly isServed: boolean;
}

const requestsOf = (history: History): Request[] =>
  history.flatMap((op, i) => {
    if (op.type !== 'invoke' || op.process === 'nemesis') return [];
    const end = history.slice(i + 1).find(({ process }) => process === op.process);
    return { fromNs: op.time, toNs: end?.time ?? Infinity, isServed: end?.type === 'ok' };
  });

/** A request stops counting as pending once a later request succeeds. */
const untilOvertaken = (requests: readonly Request[]): Request[] =>
  requests.map((one, i) => {
    const later = requests.slice(i + 1).filter(({ isServed }) => isServed);
    return { ...one, toNs: Math.min(one.toNs, ...later.map(({ toNs }) => toNs)) };
  });

const responseTimesOf = (requests: readonly Request[]): number[] =>
  requests.filter(({ isServed }) => isServed).map(({ toNs }) => toNs);

const sorted = (moments: readonly number[]): number[] =>
  [...new Set(moments)].sort((a, b) => a - b);

/** Intervals with a pending request, or between a failure and a prompt retry. */
function openSpans(requests: readonly Request[], responseTimes: readonly number[]): Wait[] {
  const moments = sorted(requests.flatMap(({ fromNs, toNs }) => [fromNs, toNs]));
  return moments.flatMap((fromNs, i) => {
    const toNs = moments[i + 1] ?? Infinity;
    const isOpen = requests.some((one) => one.fromNs <= fromNs && one.toNs >= toNs);
    const isRetried = !responseTimes.includes(fromNs) && toNs - fromNs <= windowNs;
    return toNs > fromNs && (isOpen || isRetried) ? [{ fromNs, toNs }] : [];
  });
}

/**
 * The intervals in which some client waits. The state is constant between consecutive event times.
 */
function waitsOf(all: readonly Request[]): Wait[] {
  const responseTimes = responseTimesOf(all);
  const requests = untilOvertaken(all);
  const open = openSpans(requests, responseTimes);
  const waits: Wait[] = [];
  const moments = sorted([...requests.flatMap((one) => [one.fromNs, one.toNs]), ...responseTimes]);
  for (const [i, fromNs] of moments.entries()) {
    const toNs = moments[i + 1] ?? Infinity;
    const before = waits.at(-1);
    const extendsPrevious = before?.toNs === fromNs && !responseTimes.includes(fromNs);
    if (open.some((span) => span.fromNs <= fromNs && span.toNs >= toNs && toNs > fromNs)) {
      if (extendsPrevious) waits.pop();
      waits.push({ fromNs: extendsPrevious ? before.fromNs : fromNs, toNs });
    } else if (!extendsPrevious && !responseTimes.includes(fromNs) && fromNs < Infinity) {
      waits.push({ fromNs, toNs: fromNs });
    }
  }
  return waits;
}

/** The parts of the outages that lie within [fromNs, toNs]. */
function outagesIn(history: History, fromNs: number, toNs: number, thresholdMs = 100): number[] {
  const requests = requestsOf(history);
  const responseTimes = responseTimesOf(requests);
  const joined: Wait[] = [];
  for (const wait of waitsOf(requests)) {
    if (wait.toNs - wait.fromNs < thresholdMs * 1e6 && responseTimes.includes(wait.toNs)) continue;
    const last = joined.at(-1);
    const continues =
      last !== undefined &&
      wait.fromNs - last.toNs <= 1e9 &&
      !responseTimes.some((ns) => ns >= last.toNs && ns <= wait.fromNs);
    if (continues) joined.pop();
    joined.push({ fromNs: continues ? last.fromNs : wait.fromNs, toNs: wait.toNs });
  }
  return joined
    .filter((one) => one.fromNs < toNs && one.toNs > fromNs && toNs > fromNs)
    .map((one) => Math.min(toNs, one.toNs) - Math.max(fromNs, one.fromNs));
}

export const naiveLongestMs = (
  history: History,
  fromNs: number,
  toNs: number,
  thresholdMs?: number,
): number => Math.max(0, ...outagesIn(history, fromNs, toNs, thresholdMs)) / 1e6;

export const naiveDowntimeMs = (
  history: History,
  fromNs: number,
  toNs: number,
  thresholdMs?: number,
): number => outagesIn(history, fromNs, toNs, thresholdMs).reduce((sum, ns) => sum + ns, 0) / 1e6;

export function naiveAvailability(
  history: History,
  fromNs: number,
  toNs: number,
  thresholdMs?: number,
): number | null {
  const isServed = responseTimesOf(requestsOf(history)).some((ns) => ns >= fromNs && ns < toNs);
  if (!isServed) return outagesIn(history, fromNs, toNs, thresholdMs).length === 0 ? null : 0;
  return 1 - naiveDowntimeMs(history, fromNs, toNs, thresholdMs) / ((toNs - fromNs) / 1e6);
}
