/**
 * What a hunt infers about a system whose adapter maps no messages. It is a part of each test, so a
 * repro is checked as its hunt was.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { memoizedByIdentity } from '#packages/core/memoized';
import type { EventSources } from '../events/recorder.ts';
import type { EventOffer } from '../protocol.ts';
import {
  type Mapped,
  type MessageKey,
  type MessageMapping,
  type MessageMappings,
  mappedIn,
  messageKinds,
  type TrafficSettings,
  yieldOf,
} from './mapping.ts';
import {
  batchProblems,
  isMappingForm,
  messageProblems,
  pairingProblems,
  statelessProblems,
} from './schema.ts';

/** A mapping that a run has shown to be wrong. */
export interface Refutation {
  readonly kind: MessageKey;
  readonly was: MessageMapping;
  /** The mapping that replaces it, if any. */
  readonly is?: MessageMapping | undefined;
  readonly cause: string;
}

export interface Inferred extends TrafficSettings {
  /** As `events.messages`, which replaces it. */
  readonly messages?: MessageMappings | undefined;
  /** Only stored results have it: the rules that their hunt skipped. It has no effect on a test. */
  readonly contradicted?: readonly string[] | undefined;
  /** The corrections of `messages`, or of the adapter's unconfirmed mapping, in their order. */
  readonly refuted?: readonly Refutation[] | undefined;
  /** No run has shown which proposer wins a tie. */
  readonly assumesTieOrder?: true | undefined;
  /** The nodes report no roles, so their messages tell who leads. */
  readonly roles?: true | undefined;
}

const checkedBy = (problemsOf: (given: unknown) => readonly unknown[]) =>
  z
    .unknown()
    .refine((given) => problemsOf(given).length === 0, 'not valid in `events`')
    .optional();

const mappingSchema = z.unknown().refine(isMappingForm, 'not a mapping of messages');

export const inferredSchema = z.strictObject({
  messages: checkedBy(messageProblems),
  stateless: checkedBy(statelessProblems),
  pairing: checkedBy(pairingProblems),
  batch: checkedBy(batchProblems),
  contradicted: z.array(z.string()).optional(),
  refuted: z
    .array(
      z.strictObject({
        kind: z.enum(Object.keys(messageKinds)),
        was: mappingSchema,
        is: mappingSchema.optional(),
        cause: z.string(),
      }),
    )
    .optional(),
  assumesTieOrder: z.literal(true).optional(),
  roles: z.literal(true).optional(),
}) as z.ZodType<Inferred>;

/** No test need match an inferred mapping, because nobody has declared it. */
export const inferredMappings = memoizedByIdentity(
  ({ messages = {}, ...traffic }: Inferred): Mapped[] =>
    mappedIn({ ...traffic, messages, unconfirmed: true }).map((one) => ({
      ...one,
      isOptional: true,
    })),
);

/** The adapter's own `stateless`, `pairing` and `batch` apply to an inferred mapping too. */
function withWritten(inferred: Inferred, { stateless, pairing, batch }: TrafficSettings): Inferred {
  if ((stateless ?? pairing ?? batch) === undefined) return inferred;
  return {
    ...inferred,
    stateless: [...(inferred.stateless ?? []), ...(stateless ?? [])],
    pairing: pairing ?? inferred.pairing,
    batch: batch ?? inferred.batch,
  };
}

const correctedBy = memoizedByIdentity((refuted: readonly Refutation[]) =>
  memoizedByIdentity((all: readonly Mapped[]): readonly Mapped[] =>
    refuted.reduce(
      (mapped, { kind, was, is }) =>
        mapped.flatMap((one) => {
          const isRefuted =
            one.isInferred && one.kind === kind && isDeepStrictEqual(one.mapping, was);
          return isRefuted ? (is ? { ...one, mapping: is } : []) : one;
        }),
      all,
    ),
  ),
);

/** Replaces the inferred or unconfirmed mappings that a run has refuted. */
export const withCorrections = (
  mapped: readonly Mapped[],
  { refuted }: Inferred,
): readonly Mapped[] => (refuted ? correctedBy(refuted)(mapped) : mapped);

/** Unless it gives the roles, an inferred mapping only checks a run, and does not change it. */
export function sourcesWith(sources: EventSources, inferred: Inferred | undefined): EventSources {
  if (inferred?.messages === undefined || sources.unmapped === undefined) {
    const { mapped } = sources;
    return mapped && inferred?.refuted
      ? { ...sources, mapped: withCorrections(mapped, inferred) }
      : sources;
  }
  return {
    ...sources,
    mapped: withCorrections(inferredMappings(withWritten(inferred, sources.unmapped)), inferred),
    onlyChecksMessages: !inferred.roles,
  };
}

/** What the sources of `sourcesWith` offer. */
export function offerWith(offer: EventOffer, inferred: Inferred | undefined): EventOffer {
  if (inferred?.messages === undefined || !offer.isUnmapped) return offer;
  const mapped = inferredMappings(inferred);
  const names = [...new Set([...offer.names, ...mapped.flatMap((one) => yieldOf(one).events)])];
  return {
    ...offer,
    mapped,
    readsMessages: true,
    ...(inferred.roles && { names, logsLeaders: true }),
  };
}
