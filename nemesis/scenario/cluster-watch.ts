/** What the player of scenarios sees of a running cluster: its service, and its leaders. */

import type { History } from '#packages/core/history/operation';
import { type Attempts, attemptsOf } from '#packages/core/metrics/attempts';
import { isAtBaseline } from '#packages/core/metrics/failover';
import { measuredAttempts } from '#packages/core/metrics/outage-threshold';
import {
  lengthMs,
  type ServiceLimits,
  serviceIn,
  writeLatenciesIn,
} from '#packages/core/metrics/service';
import type { Span } from '#packages/core/metrics/waits';
import type { Clock } from '../schedule/clock.ts';
import type { World } from '../world/world.ts';
import type { LeaderSighting } from './record.ts';

export interface Watched {
  /** It grows during the run. */
  readonly history: History;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The attempts that were invoked at or after this time. */
export function attemptsSince(history: History, sinceNs: number): Attempts {
  let from = history.length;
  while ((history.at(from - 1)?.time ?? 0) >= sinceNs && from > 0) from -= 1;
  return attemptsOf(history.slice(from));
}

/** The outage threshold that follows from the latency of a run without faults so far. */
export const usualThresholdMs = (history: History): number =>
  measuredAttempts({ history, faults: [], workloadEndNs: Infinity }).outageThresholdMs;

export interface CalmPeriod {
  readonly fromNs: number;
  readonly attempts: Attempts;
  /** The nodes whose clients were not served. */
  readonly unserved: readonly string[];
}

interface CalmWait {
  readonly sinceNs: number;
  readonly calmMs: number;
  readonly limitMs: number;
  readonly limits: () => ServiceLimits & { readonly needsBaseline: boolean };
  /** A further condition on a period without outages. */
  readonly accepts?: (period: CalmPeriod) => boolean | Promise<boolean>;
}

/** Whether the nodes that serve respond at the rate that they are offered. */
function reachesBaseline(
  attempts: Attempts,
  span: Span,
  rate: number,
  unserved: readonly string[],
) {
  const perSecond = rate * (1 - unserved.length / attempts.nodeNames.length);
  return isAtBaseline(attempts.answerNs, span.fromNs, perSecond, lengthMs(span) / 2);
}

/** A calm period must be long enough to show an outage. */
const calmAtLeast = { thresholds: 2, requests: 40 } as const;

/**
 * Waits until the cluster has served without an outage for `calmMs`. Resolves to the start of that
 * period, or to undefined if the time limit or the end of the run comes first.
 */
export async function untilCalm(
  { history, clock, signal }: Watched,
  { sinceNs, calmMs, limitMs, limits, accepts }: CalmWait,
): Promise<number | undefined> {
  const deadlineNs = sinceNs + limitMs * 1e6;
  for (let dueNs = sinceNs + calmMs * 1e6; ;) {
    await clock.sleepUntil(Math.ceil(Math.min(dueNs, deadlineNs)), signal);
    if (signal.aborted) return undefined;
    const { thresholdMs, rate, needsBaseline } = limits();
    const leastMs = [calmAtLeast.thresholds * thresholdMs, (1000 * calmAtLeast.requests) / rate];
    const calmNs = 1e6 * Math.min(limitMs, Math.max(calmMs, ...leastMs));
    const toNs = clock.nowNs();
    const span = { fromNs: Math.max(sinceNs, toNs - calmNs), toNs };
    const attempts = attemptsSince(history, Math.max(0, span.fromNs - calmNs));
    const { outages, unserved } = serviceIn(attempts, span, { thresholdMs, rate });
    const calmFromNs = outages.at(-1)?.toNs ?? span.fromNs;
    // An outage that has just begun is still below the threshold, so a recent write must be done.
    const recent = { fromNs: toNs - calmNs / 2, toNs };
    const isCalm = toNs - calmFromNs >= calmNs - 1 && writeLatenciesIn(attempts, recent).length > 0;
    const isUsual = !needsBaseline || reachesBaseline(attempts, span, rate, unserved);
    if (
      isCalm &&
      isUsual &&
      (await accepts?.({ fromNs: span.fromNs, attempts, unserved })) !== false
    )
      return span.fromNs;
    if (toNs >= deadlineNs) return undefined;
    dueNs = Math.max(calmFromNs + calmNs, toNs + calmNs / 8);
  }
}

export interface LeaderWatch {
  /** It grows with every change. */
  readonly sightings: readonly LeaderSighting[];
  stop(): Promise<void>;
}

/** Polls the leaders until it is stopped. */
export function watchLeaders(
  world: Pick<World, 'leaders'>,
  { clock, signal }: Watched,
  everyMs: number,
): LeaderWatch {
  const over = new AbortController();
  const ended = AbortSignal.any([signal, over.signal]);
  const sightings: LeaderSighting[] = [];
  const polling = (async () => {
    while (!ended.aborted) {
      const leaders = await world.leaders().catch(() => []);
      const last = sightings.at(-1)?.leaders;
      if (last?.toSorted().join() !== leaders.toSorted().join())
        sightings.push({ timeNs: clock.nowNs(), leaders: [...leaders] });
      await clock.sleepUntil(clock.nowNs() + Math.ceil(everyMs * 1e6), ended);
    }
  })();
  return {
    sightings,
    stop() {
      over.abort('the scenario is over');
      return polling;
    },
  };
}
