/** The ways in which Dissent's clients, and not the system, may have shaped a measurement. */

import type { Attempts } from './attempts.ts';
import { firstAtLeast } from './gaps.ts';
import type { Milestones } from './phases.ts';
import { type Span, shortestOutageMs } from './waits.ts';

/**
 * The intervals in which a request was due but no client was free, if they could hide the end of an
 * outage. In a closed loop a request is always due.
 */
function* blockedSpans(attempts: Attempts, span: Span, isClosedLoop: boolean): Generator<Span> {
  const { invokeNs, lateNs, length } = attempts;
  for (let at = Math.max(1, firstAtLeast(invokeNs, span.fromNs)); at < length; at += 1) {
    const [previousNs, toNs] = [invokeNs[at - 1] as number, invokeNs[at] as number];
    const fromNs = isClosedLoop ? previousNs : Math.max(previousNs, toNs - (lateNs[at] as number));
    if (fromNs >= span.toNs) return;
    if (toNs - fromNs >= shortestOutageMs * 1e6)
      yield { fromNs: Math.max(fromNs, span.fromNs), toNs: Math.min(toNs, span.toNs) };
  }
}

/**
 * The downtime within a span in which the system may have been ready, but no client was free to
 * find out, in ms. Of each outage, that is the last blocked interval after its last election and
 * after the return of a quorum.
 */
export function blockedDowntimeMs(
  attempts: Attempts,
  span: Span,
  run: Pick<Milestones, 'leaderships'> & {
    readonly milestones?: Milestones;
    readonly isClosedLoop?: boolean;
  },
): number {
  const electedNs = run.leaderships.map(({ startMs }) => startMs * 1e6);
  let blockedNs = 0;
  for (const { fromNs, toNs } of attempts.outages().within(span)) {
    const losses = run.milestones?.quorumLosses.filter((loss) => loss.fromNs < toNs) ?? [];
    const readyNs = Math.max(
      fromNs,
      ...electedNs.filter((ns) => ns <= toNs),
      ...losses.map((loss) => loss.toNs),
    );
    const blocked = blockedSpans(attempts, { fromNs: readyNs, toNs }, run.isClosedLoop === true);
    const last = [...blocked].at(-1);
    if (last !== undefined) blockedNs += Math.max(0, last.toNs - last.fromNs);
  }
  return blockedNs / 1e6;
}

/** A client gives up early if too little time is left for another attempt. */
export const timeoutShareMin = 0.75;

/** A busy host delays timers by less. */
const timerLagNs = 10e6;

export interface ClientLimits {
  /** The fraction of the time in which requests were overdue. */
  readonly blocked: number;
  /** The fraction of the requests that ended without a response, at about their timeout. */
  readonly timedOut: number;
}

export function clientLimitsIn(attempts: Attempts, span: Span, opTimeoutMs: number): ClientLimits {
  const { invokeNs, completionNs, lateNs, isServed } = attempts;
  const [first, end] = [firstAtLeast(invokeNs, span.fromNs), firstAtLeast(invokeNs, span.toNs)];
  if (first >= end) return { blocked: 0, timedOut: 0 };
  let [blockedNs, timeouts] = [0, 0];
  for (let at = first; at < end; at += 1) {
    const [sentNs, overdueNs] = [invokeNs[at] as number, lateNs[at] as number];
    if (at > first && overdueNs > timerLagNs)
      blockedNs += Math.min(overdueNs, sentNs - (invokeNs[at - 1] as number));
    const tookMs = ((completionNs[at] as number) - sentNs) / 1e6;
    if (isServed[at] === 0 && tookMs >= timeoutShareMin * opTimeoutMs) timeouts += 1;
  }
  return { blocked: blockedNs / (span.toNs - span.fromNs), timedOut: timeouts / (end - first) };
}
