/**
 * What a hunt infers about a system whose adapter maps no messages. It is a part of each test, so a
 * repro is checked as its hunt was.
 */

import { z } from 'zod';
import { memoizedByIdentity } from '#packages/core/memoized';
import type { EventSources } from '../events/recorder.ts';
import type { EventOffer } from '../protocol.ts';
import {
  type Mapped,
  type MessageMappings,
  mappedIn,
  type TrafficSettings,
  yieldOf,
} from './mapping.ts';
import { batchProblems, messageProblems, pairingProblems, statelessProblems } from './schema.ts';

export interface Inferred extends TrafficSettings {
  /** As `events.messages`, which replaces it. */
  readonly messages?: MessageMappings | undefined;
  /** The rules that this mapping violates even without faults, and that are therefore skipped. */
  readonly contradicted?: readonly string[] | undefined;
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

export const inferredSchema = z.strictObject({
  messages: checkedBy(messageProblems),
  stateless: checkedBy(statelessProblems),
  pairing: checkedBy(pairingProblems),
  batch: checkedBy(batchProblems),
  contradicted: z.array(z.string()).optional(),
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

/** Unless it gives the roles, an inferred mapping only checks a run, and does not change it. */
export function sourcesWith(sources: EventSources, inferred: Inferred | undefined): EventSources {
  if (inferred?.messages === undefined || sources.unmapped === undefined) return sources;
  return {
    ...sources,
    mapped: inferredMappings(withWritten(inferred, sources.unmapped)),
    contradicted: inferred.contradicted,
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
