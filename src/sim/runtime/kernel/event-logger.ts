/** Writes the event log of a run. */

import type { LoggedEvent } from '#reports/trace/event-log';
import type { SimTimeline } from '../../timeline.ts';

type Detail = 'to' | 'write' | 'bytes' | 'wireBytes' | 'request' | 'change';

type Details = { readonly [Name in Detail]?: LoggedEvent[Name] | undefined };

/** Receives an event. The result receives the latency of a message when it is delivered. */
export type OnEvent = (event: LoggedEvent) => (latencyNs: number) => void;

/** The result is called when a message has been delivered. */
export type RecordEvent = (
  node: string,
  kind: LoggedEvent['kind'],
  text: string,
  details?: Details,
) => () => void;

export const eventLogger =
  (timeline: SimTimeline, onEvent: OnEvent): RecordEvent =>
  (node, kind, text, { to, write, bytes, wireBytes, request, change } = {}) => {
    const timeNs = timeline.nowNs();
    const event: LoggedEvent = {
      timeNs,
      node,
      kind,
      text,
      ...(to && { to }),
      ...(change && { change }),
      ...(bytes !== undefined && { bytes }),
    };
    if (write !== undefined) event.write = write;
    if (request !== undefined) event.request = request;
    if (wireBytes !== undefined) event.wireBytes = wireBytes;
    const delivered = onEvent(event);
    return () => delivered(timeline.nowNs() - timeNs);
  };
