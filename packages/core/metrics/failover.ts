/**
 * What clients saw when the leader failed, from the history alone:
 *
 *     ok ok ok ok ok                           ok    ok ok ok ok ok ok ok
 *     ----|---------|--------------------------|-----|---------------|----> time
 *       injection   |--------- outage ---------|     |             healing
 *       begins      |--- until baseline throughput --|
 *
 * The outage is the longest of the cluster (`service.ts`), as in a scorecard, so the time that the
 * harness takes to inject the fault does not count. The caller applies the outage threshold, which
 * all its runs share.
 */

import type { History } from '../history/operation.ts';
import { type Attempts, attemptsOf } from './attempts.ts';
import { faultWindowsOf, injectionsIn } from './fault-windows.ts';
import { type FaultWindow, hitBy } from './faults.ts';
import { firstAtLeast } from './gaps.ts';
import { describeTargets } from './hits.ts';
import { outcomeCodes } from './outcome-codes.ts';
import { lengthMs, serviceIn } from './service.ts';
import type { Leadership } from './types.ts';
import { type Span, shortestOutageMs } from './waits.ts';

/**
 * The bin width for counting responses. In narrower bins, a system that responds in batches would
 * never reach its baseline.
 */
export const binWidthMs = (outageThresholdMs = 0): number => Math.max(250, outageThresholdMs);

/**
 * The fraction of the offered rate that counts as baseline throughput. The margin allows for random
 * variation.
 */
const usualShare = 0.8;

/** Requests that are pending for longer than this are ignored. */
const longestNs = 60e9;

/**
 * Whether both bins from `fromNs` on reach baseline throughput. `perSecond` is the offered rate.
 */
export const isAtBaseline = (
  answerNs: Float64Array,
  fromNs: number,
  perSecond: number,
  spanMs: number,
): boolean =>
  [0, 1].every((span) => {
    const startNs = fromNs + span * spanMs * 1e6;
    const answered =
      firstAtLeast(answerNs, startNs + spanMs * 1e6) - firstAtLeast(answerNs, startNs);
    return answered >= (usualShare * perSecond * spanMs) / 1000;
  });

export interface FailoverTest {
  /** Requests per second, spread evenly over all nodes. */
  readonly rate: number;
  readonly nodes: number;
  readonly outageThresholdMs?: number | undefined;
  /** From the traces. If empty, only the leader at the time of injection is known. */
  readonly leaderships: readonly Leadership[];
}

/** Times are in ms, and null if the event did not occur before the fault was healed. */
export interface Failover {
  /** Of reads or of writes, whichever is longer: some systems keep serving reads. */
  readonly outageMs: number | null;
  readonly oldRateMs: number | null;
  /** How long the fault lasted: a lower bound for the times that are null. */
  readonly heldMs: number;
  /**
   * Definite failures and indeterminate operations of all clients, until baseline throughput
   * returned.
   */
  readonly errors: number;
  readonly unknown: number;
  readonly longestWaitMs: number;
}

/** The result of one schedule entry. */
export type InjectionResult = { readonly index: number } & (
  | { readonly kind: 'lost'; readonly failover: Failover }
  /** The fault did not take effect, or not on the leader. */
  | { readonly kind: 'missed'; readonly why: string }
);

/** In chronological order, without entries that were never attempted. */
export function failoversIn(history: History, test: FailoverTest): readonly InjectionResult[] {
  const attempts = attemptsOf(history);
  const injections = injectionsIn(history);
  return faultWindowsOf(history).map((fault, at): InjectionResult => {
    const { index = at } = fault;
    const why = whyMissed(fault, test);
    if (why !== undefined) return { index, kind: 'missed', why };
    const { begunNs = fault.startNs, healingNs = fault.endNs } = injections.get(index) ?? {};
    const span = { fromNs: begunNs, toNs: Math.min(healingNs, fault.endNs) };
    return { index, kind: 'lost', failover: failoverOf(fault, span, attempts, test) };
  });
}

function whyMissed(fault: FaultWindow, { leaderships, nodes }: FailoverTest): string | undefined {
  const { outcome } = fault;
  if ('reason' in outcome) return outcome.reason;
  if (outcome.kind === 'failed') return outcome.error;
  const hit = describeTargets(fault, leaderships, nodes);
  return hit.startsWith('leader') ? undefined : `it hit ${hit}: the leader had changed`;
}

function failoverOf(
  fault: FaultWindow,
  span: Span,
  attempts: Attempts,
  { rate, nodes, outageThresholdMs }: FailoverTest,
): Failover {
  const spanMs = binWidthMs(outageThresholdMs);
  const hit = new Set(hitBy(fault).map((node) => attempts.nodeNames.indexOf(node)));
  const limits = { rate, thresholdMs: outageThresholdMs ?? shortestOutageMs, shortestMs: 0 };
  const outage = longestOf(serviceIn(attempts, span, limits).outages, span, spanMs);
  const all = attempts.requests((at) => !hit.has(attempts.node[at] as number)).answerNs;
  const perSecond = rate * (1 - hit.size / nodes);
  const usualNs = all.find(
    (ns) => ns >= outage.toNs && ns < span.toNs && isAtBaseline(all, ns, perSecond, spanMs),
  );
  const isOver = outage.toNs < span.toNs;
  return {
    outageMs: isOver ? (outage.toNs - outage.fromNs) / 1e6 : null,
    oldRateMs: isOver && usualNs !== undefined ? (usualNs - outage.fromNs) / 1e6 : null,
    heldMs: (span.toNs - span.fromNs) / 1e6,
    ...seenByClients({ fromNs: span.fromNs, toNs: usualNs ?? span.toNs }, attempts),
  };
}

/** A short wait that the healing interrupts is ignored: it is an ordinary pending request. */
const longestOf = (waits: readonly Span[], span: Span, spanMs: number): Span =>
  waits
    .filter((wait) => wait.toNs < span.toNs || lengthMs(wait) > spanMs)
    .reduce((a, b) => (lengthMs(b) > lengthMs(a) ? b : a), {
      fromNs: span.fromNs,
      toNs: span.fromNs,
    });

/** Covers the requests that were pending at any time in the span. */
function seenByClients(
  { fromNs, toNs }: Span,
  { invokeNs, completionNs, outcome }: Attempts,
): Pick<Failover, 'errors' | 'unknown' | 'longestWaitMs'> {
  let errors = 0;
  let unknown = 0;
  let waitNs = 0;
  const end = firstAtLeast(invokeNs, toNs);
  for (let at = firstAtLeast(invokeNs, fromNs - longestNs); at < end; at += 1) {
    const doneNs = completionNs[at] as number;
    if (doneNs < fromNs) continue;
    if (outcome[at] === outcomeCodes.fail) errors += 1;
    if (outcome[at] === outcomeCodes.info) unknown += 1;
    waitNs = Math.max(waitNs, doneNs - (invokeNs[at] as number));
  }
  return { errors, unknown, longestWaitMs: waitNs / 1e6 };
}
