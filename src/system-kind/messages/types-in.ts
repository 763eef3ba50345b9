/** Names messages as mappings and reports do. */

import { namedMessage } from '#reports/trace/message-text';
import { unbatched } from './message.ts';

/** The type of a message, or of each in a batch. One without a type is called `message`. */
export const typesIn = (body: unknown): string[] =>
  unbatched(body).map((one) => namedMessage(one)?.label ?? 'message');
