/** Reads the IDs that pair a response with its request, where the transport does not. */

import { requestKinds } from '#checkers/protocol/step';
import type { Matcher } from './matcher.ts';
import type { SentMessage } from './message.ts';
import { scalarText, stepsOf, valueAt } from './values.ts';

/** Those of Maelstrom, and of the labrpc wrapper. */
const usualFields = [
  { request: 'msg_id', response: 'in_reply_to' },
  { request: 'call', response: 're' },
];

function firstIn(fields: unknown, paths: readonly (readonly string[])[]): string | undefined {
  for (const steps of paths) {
    const value = valueAt(fields, steps);
    if (value !== undefined) return scalarText(value);
  }
  return undefined;
}

export class RequestIds {
  readonly #inRequests: readonly string[][];
  readonly #inResponses: readonly string[][];
  /** If both use one field, only its type tells that a message is a response. */
  readonly #responses: readonly Matcher[] | undefined;

  constructor(matchers: readonly Matcher[]) {
    const pairing = matchers[0]?.mapped.traffic.pairing;
    const all = pairing ? [pairing] : usualFields;
    this.#inRequests = all.map(({ request }) => stepsOf(request));
    this.#inResponses = all.map(({ response }) => stepsOf(response));
    if (pairing && pairing.request === pairing.response)
      this.#responses = matchers.filter(({ mapped }) => requestKinds[mapped.kind]);
  }

  /** The ID by which a response may refer to the message. */
  own(message: SentMessage): string | undefined {
    return this.#isResponse(message) ? undefined : firstIn(message.fields, this.#inRequests);
  }

  respondsTo(message: SentMessage): string | undefined {
    return this.#isResponse(message) === false
      ? undefined
      : firstIn(message.fields, this.#inResponses);
  }

  #isResponse({ label, fields }: SentMessage): boolean | undefined {
    return this.#responses?.some((one) => one.mapped.mapping.type === label && one.hasTags(fields));
  }
}
