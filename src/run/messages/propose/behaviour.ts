/** Recognizes messages and fields by their behaviour in the traffic, where names do not tell. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { isBoolean, type MessageType, pathsIn, type Sample, sole } from './samples.ts';

/** Whether each of these one-way messages follows its own request, and most requests get one. */
export function respondsTo(responses: MessageType, requests: MessageType): boolean {
  const open = Map.groupBy(
    requests.samples.toReversed(),
    ({ message }) => `${message.to} ${message.from}`,
  );
  return (
    2 * responses.samples.length >= requests.samples.length &&
    responses.samples.every(
      ({ message, order }) =>
        (open.get(`${message.from} ${message.to}`)?.pop()?.order ?? Infinity) < order,
    )
  );
}

/** `granted` are responses of which most must be consent. Needs a single boolean field. */
export function usualFlagIn(
  { fields }: MessageType,
  granted: readonly Sample[],
): MessageMapping['when'] {
  const flag = sole(pathsIn(fields, isBoolean));
  if (flag === undefined) return undefined;
  // A flag that stays false may be about anything, such as being a learner.
  const set = granted.filter((one) => one.fields.get(flag) === true);
  return 2 * set.length > granted.length ? { [flag]: true } : undefined;
}
