/** Applies a partial guess to the samples, so that further fields can be checked against it. */

import type { Content } from '#checkers/protocol/step';
import {
  type Mapped,
  type MessageKey,
  type MessageMapping,
  mappedIn,
} from '../../../system-kind/messages/mapping.ts';
import { Matcher } from '../../../system-kind/messages/matcher.ts';
import type { Sample } from './samples.ts';

/** A message that a mapping matches, and the fields that the mapping reads from it. */
export interface Matched {
  readonly sample: Sample;
  readonly content: Content;
}

/** The messages in which a field does not do what the protocol requires of it. */
export interface Contradiction {
  readonly samples: readonly (Sample | undefined)[];
  /** False if a correct design could also explain them, so that the field must not be mapped. */
  readonly isMapped: boolean;
}

/** Records why a field that seems to exist is not proposed, or how the run contradicts it. */
export type NoteField = (field: string, cause: string, contradiction?: Contradiction) => void;

/**
 * Returns the samples that a mapping matches. A mapping without a type matches the responses to
 * `requests`.
 */
export function matchesOf(
  kind: MessageKey,
  mapping: MessageMapping,
  samples: readonly Sample[],
  requests: readonly Matched[] = [],
): Matched[] {
  const matcher = new Matcher(mappedIn({ messages: { [kind]: mapping } })[0] as Mapped);
  const asked = new Set<unknown>(requests.map(({ sample }) => sample));
  return samples.flatMap((sample) => {
    const { label, qualified, request, fields } = sample.message;
    const content =
      (mapping.type ? [label, qualified].includes(mapping.type) : asked.has(request)) &&
      matcher.match(fields);
    return content ? { sample, content } : [];
  });
}

/** Returns the matched responses, each with the fields that it inherits from its request. */
export function responsesOf(
  kind: MessageKey,
  mapping: MessageMapping,
  samples: readonly Sample[],
  requests: readonly Matched[],
): Matched[] {
  const asked = new Map<unknown, Content>(requests.map(({ sample, content }) => [sample, content]));
  return matchesOf(kind, mapping, samples, requests).map(({ sample, content }) => {
    const { group, ballot, slot } = asked.get(sample.message.request) ?? content;
    return { sample, content: { ...content, group, ballot: content.ballot ?? ballot, slot } };
  });
}
