/** Recognizes messages and fields by their behaviour in the traffic, where names do not tell. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { isBoolean, type MessageType, pathsIn, type Sample, sole } from './samples.ts';

/** Whether each of these one-way messages follows its own request, and most requests get one. */
export function respondsTo(responses: MessageType, requests: MessageType): boolean {
  const delivered = requests.samples.filter(({ isLost }) => !isLost);
  const open = Map.groupBy(
    delivered.toReversed(),
    ({ message }) => `${message.to} ${message.from}`,
  );
  return (
    2 * responses.samples.length >= delivered.length &&
    responses.samples.every(
      ({ message, order }) =>
        (open.get(`${message.from} ${message.to}`)?.pop()?.order ?? Infinity) < order,
    )
  );
}

/**
 * Returns the condition that a Boolean field is true, if exactly one outside `taken` is true in
 * most of `granted`: the responses that the protocol expects to succeed.
 */
export function usualFlagIn(
  { fields }: MessageType,
  granted: readonly Sample[],
  taken: MessageMapping['when'] = {},
): MessageMapping['when'] {
  const flags = pathsIn(
    fields,
    (value, path) => isBoolean(value) && !(path in taken || `${path}?` in taken),
  );
  // A flag that stays false may be about anything, such as being a learner.
  const flag = sole(
    flags.filter(
      (path) => 2 * granted.filter((one) => one.fields.get(path) === true).length > granted.length,
    ),
  );
  return flag === undefined ? undefined : { [flag]: true };
}
