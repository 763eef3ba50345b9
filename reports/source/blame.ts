/** Finds the steps of a traced replay in which a failure became visible. */

import type { LogEvent } from '#checkers/invariants/log-event';
import { blamedLead } from '../run/lead-cause.ts';
import type { ReportData } from '../run/types.ts';
import { holdsLock, waitsForLock } from '../threads/groups.ts';
import { requestMoments } from './request.ts';
import type { SourceRecord, SourceStep } from './types.ts';

/** Something that the ordinary evidence of a failure cites. */
export interface Moment {
  readonly node: string;
  readonly timeMs: number;
  /** The types of effect that can have caused it. Empty: the node's last step did. */
  readonly effects: readonly string[];
  readonly to?: string | undefined;
  /** The log index of the event. One step may apply many entries. */
  readonly index?: number | undefined;
  /** The cause is within this node, as for a deadlock. */
  readonly isLocal?: boolean;
  /** Its effect gets a line, although it is not the last moment. */
  readonly isShown?: boolean;
}

/** The time of a crash comes from the node's log, which rounds it down. */
const logResolutionMs = 1;

/** The effect behind each event of the state machine. One step may have both kinds. */
const effectsByEvent = new Map([
  ['apply', ['apply']],
  ['entryRejected', ['apply']],
  ['snapshotInstalled', ['snapshot']],
  ['snapshotRejected', ['snapshot']],
]);

/** In the order of time. The last one is the violation, and its node is blamed. */
export function momentsOf({
  anomalies,
  results,
  events,
}: Pick<ReportData, 'anomalies' | 'results' | 'events'>): Moment[] {
  const { harm, steps = [] } = results.evidence ?? {};
  const { crash, before, observed } = harm ?? {};
  if (crash)
    return [
      {
        node: crash.node,
        timeMs: (crash.timeMs ?? Infinity) + logResolutionMs,
        effects: ['panic'],
      },
    ];
  const lead = blamedLead(results);
  if (lead?.node && lead.to)
    return [{ node: lead.node, timeMs: lead.timeMs, effects: ['send'], to: lead.to }];
  const followed = requestMoments(steps);
  if (followed.length > 0) return followed;
  const cited = (anomalies[0]?.events ?? []).map(
    ({ node, timeNs, ev, index, message }: LogEvent) => ({
      node,
      timeMs: timeNs / 1e6,
      effects: message ? ['send'] : (effectsByEvent.get(ev) ?? ['role', 'apply', 'snapshot']),
      to: message?.to,
      index: index === undefined ? undefined : Number(index),
    }),
  );
  if (cited.length > 0) return cited.toSorted((a, b) => a.timeMs - b.timeMs);
  if (observed && results.failure?.by === 'checker') {
    return [...(before ? [before] : []), observed].map(({ node, endMs }) => ({
      node,
      timeMs: endMs ?? Infinity,
      effects: ['respond', 'refuse'],
    }));
  }
  const locked = events?.threads?.nodes.find(
    ({ groups }) => groups.some(holdsLock) && groups.some(waitsForLock),
  );
  if (locked) return [{ node: locked.node, timeMs: Infinity, effects: [], isLocal: true }];
  const last = steps.findLast(({ node }) => node !== undefined);
  return last?.node === undefined ? [] : [{ node: last.node, timeMs: Infinity, effects: [] }];
}

export interface CitedStep {
  readonly step: SourceStep;
  readonly record: SourceRecord | undefined;
}

/** Traces round their times to a microsecond. */
const roundingMs = 0.001;

/** An effect may wait for a write, so its step is the latest that fits, and may be earlier. */
export function citedStep(steps: readonly SourceStep[], moment: Moment): CitedStep | undefined {
  const fits = ({ effect }: SourceRecord): boolean =>
    effect !== undefined && moment.effects.includes(effect.type) && effect.to === moment.to;
  const own = steps.filter(
    ({ node, timeMs }) => node === moment.node && timeMs <= moment.timeMs + roundingMs,
  );
  const step = own.findLast(({ records }) => records.some(fits)) ?? own.at(-1);
  const records = step?.records.filter(fits) ?? [];
  const indexed = records.findLast(
    ({ effect }) => effect?.index !== undefined && effect.index === moment.index,
  );
  return step && { step, record: indexed ?? records.at(-1) };
}

/**
 * Returns how likely a step is to hold the cause, from 0 to 1. Most bugs are in the violating step,
 * or between it and the earlier step of the same node that it contradicts.
 */
export function proximityTo(
  cited: readonly SourceStep[],
  last: SourceStep,
): (step: SourceStep) => number {
  const sinceMs = cited.find(({ node }) => node === last.node)?.timeMs ?? last.timeMs;
  return (step) => {
    if (step.timeMs > last.timeMs) return 0;
    if (step === last) return 1;
    if (step.node === last.node && step.timeMs > sinceMs) return 0.8;
    if (cited.includes(step)) return 0.4;
    return cited.some(({ node }) => node === step.node) ? 0.15 : 0.05;
  };
}
