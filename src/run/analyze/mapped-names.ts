/** Names messages by their mapping where their own type tells a reader nothing. */

import type { DecodedMessage } from '#reports/trace/event-log';
import type { Mapped } from '../../system-kind/messages/mapping.ts';
import { Matcher } from '../../system-kind/messages/matcher.ts';

/** No type, a number, or a code such as `AE`. */
const cryptic = /^(?:message|\d+|\w{1,2})$/;

/**
 * Returns a function that names a message by its label or, if that is cryptic, by its mapped kind.
 */
export function mappedNames(mapped: readonly Mapped[]): (message: DecodedMessage) => string {
  const matchers = mapped.map((one) => new Matcher(one));
  return ({ label, fields }) =>
    (cryptic.test(label) &&
      matchers.find((one) => one.mapped.mapping.type === label && one.match(fields))?.mapped
        .kind) ||
    label;
}
