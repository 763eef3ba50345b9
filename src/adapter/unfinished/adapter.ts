/** Reduces the adapter of a system that only elects to the parts that such a system has. */

import type { Events } from '../../system-kind/events/events.ts';
import { patternsOf } from '../../system-kind/events/patterns.ts';
import { takesRequests } from '../../system-kind/implemented.ts';
import {
  isOfLog,
  type MessageKey,
  type MessageMapping,
  type MessageMappings,
  mappedIn,
  messageKinds,
} from '../../system-kind/messages/mapping.ts';
import type { System } from '../system.ts';
import { withFields } from '../with-fields.ts';

function withoutLogFields(kind: MessageKey, mapping: MessageMapping): MessageMapping {
  const absent: readonly string[] = messageKinds[kind].optional.filter(isOfLog);
  return Object.fromEntries(Object.entries(mapping).filter(([role]) => !absent.includes(role)));
}

const withoutLog = (messages: MessageMappings): MessageMappings =>
  Object.fromEntries(
    Object.entries(messages).map(([kind, given]) => {
      const reduced = [given ?? []].flat().map((one) => withoutLogFields(kind as MessageKey, one));
      return [kind, Array.isArray(given) ? reduced : reduced[0]];
    }),
  );

/** The nodes need not report anything but their leaders, and their messages carry no log. */
function electionEvents(declared: System['events'] = {}): Events {
  const given: Events = typeof declared === 'string' ? { preset: declared } : declared;
  const { messages } = given;
  const keys = [...patternsOf(given), ...mappedIn(given)].map(({ key }) => key);
  return {
    ...given,
    ...(typeof messages === 'object' && { messages: withoutLog(messages) }),
    optional: keys.filter((key) => key !== 'leader'),
  };
}

/** Returns a valid adapter with the events that its stage has. */
export const withEventsOfStage = <Adapter extends Pick<System, 'implemented' | 'events'>>(
  adapter: Adapter,
): Adapter =>
  takesRequests(adapter)
    ? adapter
    : withFields(adapter, { events: electionEvents(adapter.events) });

/** A system that only elects may crash at any request, so it gets a client that sends none. */
const noClient = { connect: () => ({}), clients: undefined, clientProgram: undefined };

/** Returns a valid adapter with the events and the client that its stage has. */
export const adapterOfStage = (system: System): System =>
  takesRequests(system) ? system : withFields(withEventsOfStage(system), noClient);
