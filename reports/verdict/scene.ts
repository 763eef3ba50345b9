/** When an anomaly showed, and the faults and leaders at that time. */

import type { Anomaly } from '#checkers/checker';
import type { EvidenceOperation, Scene } from '../run/types.ts';
import {
  circumstancesOf,
  faultsAroundLoss,
  followerRead,
  type RunContext,
  type Span,
} from './circumstances.ts';
import { contradictionIn } from './evidence.ts';

/**
 * From the invocation to the completion of the operation that shows the anomaly; without
 * operations, the time of the last event.
 */
export function spanOf(
  operations: readonly EvidenceOperation[],
  { events = [], atMs }: Pick<Anomaly, 'events' | 'atMs'> = {},
): Span | undefined {
  const { observed } = contradictionIn(operations);
  if (observed !== undefined)
    return { fromMs: observed.startMs, toMs: observed.endMs ?? observed.startMs };
  const last = events.at(-1);
  const lastMs = last === undefined ? atMs : last.timeNs / 1e6;
  return lastMs === undefined ? undefined : { fromMs: lastMs, toMs: lastMs };
}

/**
 * Undefined if the time of the anomaly is unknown. `harmMs`: the interval of the run's evidence.
 */
export function sceneOf(
  operations: readonly EvidenceOperation[],
  anomaly: Anomaly,
  around: RunContext,
  harmMs?: readonly [from: number, to: number],
): Scene | undefined {
  const span = spanOf(operations, anomaly);
  if (span === undefined) return undefined;
  const { lostBetweenMs, events: [first] = [] } = anomaly;
  const { before, observed } = contradictionIn(operations);
  const isRead = observed?.outcome === 'ok' && observed.f === 'read';
  const ownMs = harmMs?.[1] === anomaly.atMs ? harmMs?.[0] : undefined;
  const sinceMs = before?.endMs ?? (first && first.timeNs / 1e6) ?? ownMs;
  return {
    ...span,
    circumstances: lostBetweenMs
      ? [faultsAroundLoss(around.faults, lostBetweenMs)]
      : [
          ...circumstancesOf(around, span, sinceMs),
          ...(isRead ? followerRead(around, observed.node, span) : []),
        ],
  };
}
