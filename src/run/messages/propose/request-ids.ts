/** Finds the fields that pair a response with its request, by their values alone. */

import { getOrCreate } from '#packages/core/maps';
import type { TrafficSettings } from '../../../system-kind/messages/mapping.ts';
import { scalarText } from '../../../system-kind/messages/values.ts';
import { isBoolean, isScalar, type MessageType, pathsIn, type Sample } from './samples.ts';

export type Pairing = NonNullable<TrafficSettings['pairing']>;

/** Retransmissions and restarts repeat some IDs. */
const most = 0.9;

const idAt = ({ fields }: Sample, path: string): string | undefined =>
  scalarText(fields.get(path)) || undefined;

/** By response: the latest open request of the opposite direction that has its ID. */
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

/** Unlike a term or a slot, an ID differs between all the requests on a link. */
function isUnique(requests: readonly Sample[], path: string): boolean {
  const ids = requests.map((one) => `${one.message.from} ${one.message.to} ${idAt(one, path)}`);
  return new Set(ids).size >= most * ids.length;
}

/** By response, if the fields pair at least two types of requests. */
function provenPairs(
  types: readonly MessageType[],
  samples: readonly Sample[],
  pairing: Pairing,
): Map<Sample, Sample> | undefined {
  const guess = pairsOf(samples, pairing, () => true);
  const responses = types.filter(
    (type) => type.samples.filter((one) => guess.has(one)).length > 0.7 * type.samples.length,
  );
  const isResponse = new Set(responses.flatMap((type) => type.samples));
  const pairs = pairsOf(samples, pairing, (one) => isResponse.has(one));
  const answered = new Set(pairs.values());
  const requests = types.filter((type) => type.samples.some((one) => answered.has(one)));
  const isProven =
    requests.length >= 2 &&
    requests.every((type) => !responses.includes(type)) &&
    pairs.size >= most * isResponse.size &&
    isUnique(
      requests.flatMap((type) => type.samples),
      pairing.request,
    );
  return isProven ? pairs : undefined;
}

/** The fields with many values, of which an ID is one. */
function variedPaths(samples: readonly Sample[]): string[] {
  const values = new Map<string, Set<unknown>>();
  for (const { fields } of samples)
    for (const [path, value] of fields) getOrCreate(values, path, () => new Set()).add(value);
  return pathsIn(
    samples.map(({ fields }) => fields),
    (value, path) => isScalar(value) && !isBoolean(value) && (values.get(path)?.size ?? 0) > 3,
  );
}

/** An ID shows in the first elections and appends. */
const samplesMax = 600;

/** Undefined unless some fields pair the messages that the transport does not. */
export function inferredPairing(
  all: readonly MessageType[],
): { pairing: Pairing; pairs: Map<Sample, Sample> } | undefined {
  const samples = all.flatMap((type) => type.samples).sort((a, b) => a.order - b.order);
  if (4 * samples.filter(({ message }) => message.request).length > samples.length)
    return undefined;
  const early = samples.slice(0, samplesMax);
  const paths = variedPaths(early);
  const [best] = paths
    .flatMap((request) => paths.map((response) => ({ request, response })))
    .map((pairing) => ({ pairing, count: pairsOf(early, pairing, () => true).size }))
    .filter(({ count }) => 8 * count > early.length)
    .sort((a, b) => b.count - a.count)
    .values()
    .flatMap(({ pairing }) => {
      const pairs = provenPairs(all, samples, pairing);
      return pairs ? [{ pairing, pairs }] : [];
    });
  return best;
}
