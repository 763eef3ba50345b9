/** Writes the event log of a run. */

import type { LoggedEvent } from '#reports/trace/event-log';
import type { SimTimeline } from '../../timeline.ts';

type Details = {
  readonly [Name in 'to' | 'write' | 'request' | 'change']?: LoggedEvent[Name] | undefined;
};

/** The result is called when a message has been delivered. */
export type RecordEvent = (
  node: string,
  kind: LoggedEvent['kind'],
  text: string,
  details?: Details,
) => () => void;

export const eventLogger =
  (timeline: SimTimeline, onEvent: (event: LoggedEvent) => void): RecordEvent =>
  (node, kind, text, { to, write, request, change } = {}) => {
    const timeNs = timeline.nowNs();
    const event: LoggedEvent = {
      timeNs,
      node,
      kind,
      text,
      ...(to && { to }),
      ...(change && { change }),
    };
    if (write !== undefined) event.write = write;
    if (request !== undefined) event.request = request;
    onEvent(event);
    return () => {
      event.latencyNs = timeline.nowNs() - timeNs;
    };
  };
