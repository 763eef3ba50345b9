/**
 * Whether a cluster as a whole served its clients in an interval. A node that a fault has cut off
 * fails its own clients, who would use another node in production, so that is reported apart from
 * the outages.
 */

import { type Attempts, accesses } from './attempts.ts';
import { firstAtLeast } from './gaps.ts';
import { isAnswer } from './outcome-codes.ts';
import { Outages, type Span } from './waits.ts';

export interface Service {
  /**
   * The intervals without reads or without writes. Without `shortestMs`, they are ordered and
   * disjoint.
   */
  readonly outages: readonly Span[];
  /** The nodes that served far fewer of their requests in time than the best node. */
  readonly unserved: readonly string[];
}

export interface ServiceLimits {
  /** A shorter wait is latency. */
  readonly thresholdMs: number;
  /** The shortest wait to return, if that is not the threshold. */
  readonly shortestMs?: number;
  /** The offered requests per second. */
  readonly rate: number;
}

/** A wait of this many intervals between requests is no accident of where requests were sent. */
const certainIntervals = 40;

export const lengthMs = ({ fromNs, toNs }: Span): number => (toNs - fromNs) / 1e6;

export const totalMs = (spans: readonly Span[]): number =>
  spans.reduce((sum, span) => sum + lengthMs(span), 0);

/** The shares of a span that its last outage, or all together, must take to be no mere election. */
const downShares = { last: 1 / 3, all: 0.9 } as const;

/**
 * Whether a cluster was down until the end of a span, such as the start of a fault's healing. The
 * outages must be ordered, and lie within the span.
 */
export function isDownUntilEnd(outages: readonly Span[], span: Span): boolean {
  const last = outages.at(-1);
  if (last === undefined || last.toNs < span.toNs) return false;
  const spanMs = lengthMs(span);
  return lengthMs(last) >= downShares.last * spanMs || totalMs(outages) >= downShares.all * spanMs;
}

function* invokedIn({ invokeNs }: Attempts, { fromNs, toNs }: Span): Generator<number> {
  for (let at = firstAtLeast(invokeNs, fromNs); (invokeNs[at] as number) < toNs; at += 1) yield at;
}

/** Returns the indices of the nodes. Reads and writes count apart: a leader may serve one alone. */
function unservedIn(attempts: Attempts, span: Span, thresholdNs: number): Set<number> {
  const { invokeNs, completionNs, outcome, node } = attempts;
  const known = [...invokedIn(attempts, { ...span, toNs: span.toNs - thresholdNs })];
  const isPrompt = (at: number): boolean =>
    isAnswer(outcome[at]) && (completionNs[at] as number) - (invokeNs[at] as number) < thresholdNs;
  const unserved = new Set<number>();
  for (const requests of Map.groupBy(known, (at) => attempts.accessOf(at)).values()) {
    const shares = [...Map.groupBy(requests, (at) => node[at] as number)].map(
      ([one, own]) => [one, own.filter(isPrompt).length / own.length] as const,
    );
    const best = Math.max(...shares.map(([, share]) => share));
    const count = (one: number) => requests.filter((at) => node[at] === one && isPrompt(at)).length;
    // A few responses in a long outage do not show that one node is better than another.
    if (!shares.some(([one, share]) => share === best && count(one) >= 2)) continue;
    for (const [one, share] of shares) if (share < best / 3) unserved.add(one);
  }
  const all = new Set(known.map((at) => node[at]));
  return unserved.size < all.size ? unserved : new Set();
}

function merged(spans: readonly Span[]): Span[] {
  const all: Span[] = [];
  for (const span of spans.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const last = all.at(-1);
    if (last === undefined || span.fromNs >= last.toNs) all.push(span);
    else all[all.length - 1] = { fromNs: last.fromNs, toNs: Math.max(last.toNs, span.toNs) };
  }
  return all;
}

/** Returns the outages within the span, and the nodes whose clients were not served. */
export function serviceIn(attempts: Attempts, span: Span, limits: ServiceLimits): Service {
  const { thresholdMs, shortestMs = thresholdMs } = limits;
  const unserved = unservedIn(attempts, span, thresholdMs * 1e6);
  const isCounted = (at: number): boolean => !unserved.has(attempts.node[at] as number);
  const nodesIn = (part: Span): number =>
    new Set([...invokedIn(attempts, part)].filter(isCounted).map((at) => attempts.node[at])).size;
  const witnesses = Math.min(2, nodesIn(span));
  const outages = accesses.flatMap((access) => {
    const isOwn = (at: number): boolean => isCounted(at) && attempts.accessOf(at) === access;
    // One node that is rejoining may get several requests in a row.
    const isShared = ({ fromNs, toNs }: Span): boolean => {
      const waiting = [...invokedIn(attempts, { fromNs, toNs: toNs - (shortestMs * 1e6) / 2 })];
      return new Set(waiting.filter(isOwn).map((at) => attempts.node[at])).size >= witnesses;
    };
    // An outage that crosses the start of the span must reach the threshold only as a whole.
    const whole = { fromNs: attempts.invokeNs[0] ?? 0, toNs: span.toNs };
    return [...new Outages(attempts.requests(isOwn), shortestMs).within(whole)]
      .filter((one) => one.toNs > span.fromNs && lengthMs(one) >= shortestMs)
      .filter((one) => lengthMs(one) >= (1000 * certainIntervals) / limits.rate || isShared(one))
      .map(({ fromNs, toNs }) => ({ fromNs: Math.max(fromNs, span.fromNs), toNs }));
  });
  return {
    // The ordinary waits of reads and of writes overlap, and must not add up to an outage.
    outages: shortestMs < thresholdMs ? outages : merged(outages),
    unserved: [...unserved].map((one) => attempts.nodeNames[one] ?? '').sort(),
  };
}

/** The latencies in ms of the successful writes that were sent in the span and ended in it. */
export function writeLatenciesIn(attempts: Attempts, span: Span): number[] {
  const { invokeNs, completionNs, outcome } = attempts;
  return [...invokedIn(attempts, span)]
    .filter((at) => attempts.accessOf(at) === 'writes' && isAnswer(outcome[at]))
    .filter((at) => (completionNs[at] as number) <= span.toNs)
    .map((at) => ((completionNs[at] as number) - (invokeNs[at] as number)) / 1e6);
}
