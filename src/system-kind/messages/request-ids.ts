/** Reads the IDs that pair a response with its request, where the transport does not. */

import { requestKinds } from '#checkers/protocol/step';
import type { Matcher } from './matcher.ts';
import type { SentMessage } from './message.ts';
import { scalarText, stepsOf, valueAt } from './values.ts';

/** The default ID fields: those of Maelstrom, and of the labrpc wrapper. */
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
  readonly #inRequests: readonly (readonly string[])[];
  readonly #inResponses: readonly (readonly string[])[];
  /** The types of responses, if requests and responses have their ID in the same field. */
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

  /** The ID of the request that the message responds to, if it names one. */
  respondsTo(message: SentMessage): string | undefined {
    return this.#isResponse(message) === false
      ? undefined
      : firstIn(message.fields, this.#inResponses);
  }

  /** Whether the message has a response's type. Undefined if the ID fields tell that instead. */
  #isResponse({ label, fields }: SentMessage): boolean | undefined {
    return this.#responses?.some((one) => one.mapped.mapping.type === label && one.hasTags(fields));
  }
}
