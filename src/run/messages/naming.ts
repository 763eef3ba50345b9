/** Names a decoded message, alike for diagrams and for `events.messages`. */

import { type NamedMessage, namedMessage } from '#reports/trace/message-text';
import { unbatched } from '../../system-kind/messages/message.ts';
import type { Frame } from './frame.ts';

/**
 * Labels a message by the type in its fields, else by `name`, which the transport or a tag gave it,
 * else by `fallback`. An RPC method or an HTTP error takes precedence over the fields.
 */
export function labelled(
  frame: Frame,
  name: string | undefined,
  fields: unknown,
  fallback: string,
): NamedMessage {
  // A method says more than a `type` field, and a failure more than its body.
  const isSpecific = (frame.isGrpc && frame.value === undefined) || /^HTTP [^2]/.test(name ?? '');
  const named = frame.isRpc || isSpecific ? undefined : namedMessage(fields);
  return named ?? { label: name ?? fallback, fields };
}

/** Returns the label of a message whose type is unknown. */
export const unnamed = (isResponse: boolean): string => (isResponse ? 'reply' : 'message');

/** Returns the labelled messages of a frame: none without a value, and several for a batch. */
export const messagesIn = (
  frame: Frame,
  tag: string | undefined,
  value: unknown,
  isResponse: boolean,
): NamedMessage[] =>
  value === undefined
    ? []
    : unbatched(value).map((one) => labelled(frame, frame.name ?? tag, one, unnamed(isResponse)));
