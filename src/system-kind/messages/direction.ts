/** Tells a request from its response where a mapping gives both one type. */

import { requestKinds } from '#checkers/protocol/step';
import type { Mapped, MessageKey } from './mapping.ts';
import type { SentMessage } from './message.ts';
import { stepsOf, valueAt } from './values.ts';

const responseVariant = /(repl(y|ies)|resp(onses?)?|answers?)::/i;

export class Directions {
  /**
   * By the mapping of a request without a condition: those of its responses that may share its
   * type.
   */
  readonly #responses = new Map<Mapped, readonly Mapped[]>();

  constructor(all: readonly Mapped[]) {
    for (const request of all) {
      const { type, when } = request.mapping;
      const responses = all.filter(
        ({ kind, mapping }) =>
          requestKinds[kind] === request.kind && (mapping.type ?? type) === type,
      );
      if (responses.length > 0 && !when) this.#responses.set(request, responses);
    }
  }

  /**
   * Returns the matches of a message that have its direction. `asked` is the kind of the request
   * with which it is paired, if any.
   */
  filter<Match>(
    matches: readonly Match[],
    mappedOf: (match: Match) => Mapped,
    { qualified = '', fields }: SentMessage,
    asked?: MessageKey,
  ): readonly Match[] {
    const request = matches.find((one) => this.#responses.has(mappedOf(one)));
    if (request === undefined) return matches;
    const statesOutcome = ({ mapping: { type, when = {} } }: Mapped): boolean =>
      type !== undefined &&
      Object.keys(when).some((path) => valueAt(fields, stepsOf(path)) !== undefined);
    const responses = this.#responses.get(mappedOf(request)) ?? [];
    const isResponse =
      asked === mappedOf(request).kind ||
      responseVariant.test(qualified) ||
      responses.some(statesOutcome);
    return matches.filter((one) =>
      isResponse ? one !== request : !responses.includes(mappedOf(one)),
    );
  }
}
