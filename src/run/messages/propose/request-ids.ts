/** Finds the fields that pair a response with its request, by their values alone. */

import { getOrCreate } from '#packages/core/maps';
import type { TrafficSettings } from '../../../system-kind/messages/mapping.ts';
import { scalarText } from '../../../system-kind/messages/values.ts';
import { fractionOf } from './columns.ts';
import {
  isBoolean,
  isScalar,
  type MessageType,
  pathsIn,
  type Sample,
  samplesOf,
} from './samples.ts';

/** The fields that hold the ID in a request and in its response. */
export type Pairing = NonNullable<TrafficSettings['pairing']>;

/** The fraction of IDs that must be unique and paired. Retransmissions and restarts repeat some. */
const minRegularFraction = 0.9;
/** A type counts as a response if this fraction of its messages repeats the ID of a request. */
const minResponseFraction = 0.7;
/** Two fields are examined further only if they pair this fraction of the first messages. */
const minPairedFraction = 1 / 8;
/** No IDs are sought if the transport already pairs this fraction of the messages. */
const maxTransportPairedFraction = 1 / 4;
/** A field with fewer distinct values is a type, a status or a node. */
const minDistinctIds = 4;

const idAt = ({ fields }: Sample, path: string): string | undefined =>
  scalarText(fields.get(path)) || undefined;

/** Maps each response to the latest unanswered request with its ID, on the opposite link. */
function pairsOf(
  samples: readonly Sample[],
  { request, response }: Pairing,
  mayRespond: (sample: Sample) => boolean,
): Map<Sample, Sample> {
  const [open, pairs] = [new Map<string, Sample>(), new Map<Sample, Sample>()];
  for (const sample of samples) {
    const { from, to } = sample.message;
    const key = `${to} ${from} ${idAt(sample, response)}`;
    const asked = mayRespond(sample) ? open.get(key) : undefined;
    const id = idAt(sample, request);
    if (asked) {
      pairs.set(sample, asked);
      open.delete(key);
    } else if (id !== undefined && !sample.isLost) open.set(`${from} ${to} ${id}`, sample);
  }
  return pairs;
}

/** Whether a field differs between the requests on a link, as an ID does and a term does not. */
function isUnique(requests: readonly Sample[], path: string): boolean {
  const ids = requests.map((one) => `${one.message.from} ${one.message.to} ${idAt(one, path)}`);
  return new Set(ids).size >= minRegularFraction * ids.length;
}

/**
 * Maps each response to its request. Undefined unless the fields behave like IDs: they are unique,
 * pair at least two types of requests, and make no type both a request and a response.
 */
function provenPairs(
  types: readonly MessageType[],
  samples: readonly Sample[],
  pairing: Pairing,
): Map<Sample, Sample> | undefined {
  const guess = pairsOf(samples, pairing, () => true);
  const responses = types.filter(
    (type) => fractionOf(type.samples, (one) => guess.has(one)) > minResponseFraction,
  );
  const isResponse = new Set(responses.flatMap((type) => type.samples));
  const pairs = pairsOf(samples, pairing, (one) => isResponse.has(one));
  const answered = new Set(pairs.values());
  const requests = types.filter((type) => type.samples.some((one) => answered.has(one)));
  const isProven =
    requests.length >= 2 &&
    requests.every((type) => !responses.includes(type)) &&
    pairs.size >= minRegularFraction * isResponse.size &&
    isUnique(
      requests.flatMap((type) => type.samples),
      pairing.request,
    );
  return isProven ? pairs : undefined;
}

/** Returns the scalar fields that have enough distinct values to be an ID. */
function possibleIdFields(samples: readonly Sample[]): string[] {
  const values = new Map<string, Set<unknown>>();
  for (const { fields } of samples)
    for (const [path, value] of fields) getOrCreate(values, path, () => new Set()).add(value);
  return pathsIn(
    samples.map(({ fields }) => fields),
    (value, path) =>
      isScalar(value) && !isBoolean(value) && (values.get(path)?.size ?? 0) >= minDistinctIds,
  );
}

/** Every pair of fields is tried, so that search reads only this many of the first messages. */
const samplesMax = 600;

/** Returns the ID fields of requests and responses, and the request of each response, if any. */
export function inferredPairing(
  all: readonly MessageType[],
): { pairing: Pairing; pairs: Map<Sample, Sample> } | undefined {
  const samples = samplesOf(all);
  if (
    fractionOf(samples, ({ message }) => message.request !== undefined) > maxTransportPairedFraction
  )
    return undefined;
  const early = samples.slice(0, samplesMax);
  const paths = possibleIdFields(early);
  const [best] = paths
    .flatMap((request) => paths.map((response) => ({ request, response })))
    .map((pairing) => ({ pairing, count: pairsOf(early, pairing, () => true).size }))
    .filter(({ count }) => count / early.length > minPairedFraction)
    .sort((a, b) => b.count - a.count)
    .values()
    .flatMap(({ pairing }) => {
      const pairs = provenPairs(all, samples, pairing);
      return pairs ? [{ pairing, pairs }] : [];
    });
  return best;
}
