/** Compares the values of fields across messages, for the fields that have no telling name. */

import { getOrCreate } from '#packages/core/maps';
import { checksumOf, scalarText } from '../../../system-kind/messages/values.ts';
import {
  isBoolean,
  type MessageType,
  pathsIn,
  preferred,
  type Sample,
  valueIn,
} from './samples.ts';

/** The sender or the receiver of a message. */
export type End = 'from' | 'to';

const checksums = new WeakMap<object, string>();

function textOf(value: unknown): string {
  const text = scalarText(value ?? 0) ?? checksums.get(value as object);
  if (text !== undefined) return text;
  const checksum = `#${checksumOf(value)}`;
  checksums.set(value as object, checksum);
  return checksum;
}

/** Returns a text that is equal for equal values of these fields. An omitted field counts as 0. */
export const textAt = (
  { fields }: Pick<Sample, 'fields'>,
  paths: string | readonly string[] = [],
): string =>
  typeof paths === 'string'
    ? textOf(valueIn(fields, paths))
    : paths.map((path) => textOf(valueIn(fields, path))).join();

/** Returns the distinct values of these fields, as `textAt` gives them. */
export const valuesAt = (
  samples: readonly Sample[],
  paths: string | readonly string[],
): Set<string> => new Set(samples.map((one) => textAt(one, paths)));

const spreadMax = 200;

/** Returns evenly spaced items, enough to estimate a fraction. */
export const spreadOf = <T>(items: readonly T[]): T[] =>
  items.filter((_, i) => i % Math.ceil(items.length / spreadMax) === 0);

/**
 * Returns the fraction of the items that satisfy `holds`. NaN if there are no items, so that every
 * comparison fails.
 */
export const fractionOf = <T>(items: readonly T[], holds: (item: T) => boolean): number =>
  items.filter(holds).length / items.length;

/** Whether items with the same key always have the same value. */
export function determines<T>(
  items: readonly T[],
  keyOf: (item: T) => string,
  textOf: (item: T) => string,
): boolean {
  const known = new Map<string, string>();
  return items.every((one) => getOrCreate(known, keyOf(one), () => textOf(one)) === textOf(one));
}

/** Whether a field has one value for each sender or receiver, as an address or a constant does. */
export const isFixedBy = (end: End, samples: readonly Sample[], path: string): boolean =>
  determines(
    samples,
    ({ message }) => message[end],
    (one) => textAt(one, path),
  );

/** Whether a field has several values between the same sender and receiver. */
export const variesOnLinks = (samples: readonly Sample[], path: string): boolean =>
  !determines(
    samples,
    ({ message }) => `${message.from} ${message.to}`,
    (one) => textAt(one, path),
  );

/** Whether no two nodes send the same value, as with a ballot or the term of an append. */
export const hasOneSenderPerValue = (samples: readonly Sample[], path: string): boolean =>
  determines(
    samples,
    (one) => textAt(one, path),
    ({ message }) => message.from,
  );

/** Whether a path ends at a position in a tuple. */
export const isPositional = (path: string): boolean => /(^|\.)\d+$/.test(path);

/** Whether a value is neither null nor a Boolean. */
export const isData = (value: unknown): boolean => value !== null && !isBoolean(value);

/**
 * Adds the addresses of the messages' wrapper. Node IDs are small integers too, so within one type
 * they may agree with its terms or ballots.
 */
export function withAddresses(types: readonly MessageType[]): MessageType[] {
  const all = types.flatMap(({ samples }) => samples);
  const isAddress = (path: string): boolean =>
    all.every(({ fields }) => fields.has(path)) &&
    isFixedBy('from', all, path) !== isFixedBy('to', all, path);
  const addresses = new Set(all[0]?.fields.keys().filter(isAddress));
  return types.map((type) => ({ ...type, addresses }));
}

/** Returns the fields of a type that may hold a term or a ballot. */
export const dataPathsIn = ({ fields, addresses }: MessageType, fits = isData): string[] =>
  pathsIn(fields, fits).filter((path) => !addresses?.has(path));

/**
 * Removes the names of tuple variants from a path, so that it compares with that of another type.
 */
const withoutVariants = (path = ''): string => path.replace(/(?<=^|\.)[A-Z]\w*\.(?=\d)/g, '');

/** Returns the items with the highest score, if that is positive. */
export function bestOf<T>(items: readonly T[], scoreOf: (item: T) => number): T[] {
  const scores = items.map(scoreOf);
  const highest = Math.max(...scores);
  return items.filter((_, i) => highest > 0 && scores[i] === highest);
}

/** A field that holds the ballots or terms of its senders. */
export interface Source {
  readonly type: MessageType;
  readonly path: string;
}

/**
 * Returns the field in which another type repeats a ballot or a term, in messages from or to its
 * owner. At least `minFraction` of the field's values must occur in the source.
 */
export function repetitionOf(
  source: Source,
  type: MessageType,
  minFraction: number,
  ends: readonly End[] = ['from', 'to'],
): string | undefined {
  const { samples } = type;
  const pairsIn = (all: readonly Sample[], path: string, end: End): Set<string> =>
    new Set(all.map((one) => `${one.message[end]} ${textAt(one, path)}`));
  const known = valuesAt(source.type.samples, source.path);
  const owned = pairsIn(source.type.samples, source.path, 'from');
  const spread = spreadOf(samples);
  const knownFraction = (path: string): number =>
    fractionOf(spread, (one) => known.has(textAt(one, path)));
  const best = bestOf(
    dataPathsIn(type).filter((path) => knownFraction(path) >= minFraction),
    (path) => Math.max(...ends.map((end) => pairsIn(samples, path, end).intersection(owned).size)),
  );
  return preferred(
    best,
    (path) => path.split('.').at(-1) === source.path.split('.').at(-1),
    (path) => variesOnLinks(samples, path),
    (path) => !isFixedBy('from', samples, path),
    (path) => knownFraction(path) === 1,
  );
}

/** Whether another type returns a field's values to their senders, which a sender's ID is not. */
export const isEchoed = (source: Source, types: readonly MessageType[]): boolean =>
  types.some(
    (one) =>
      one !== source.type &&
      withoutVariants(repetitionOf(source, one, 0.5, ['to'])) === withoutVariants(source.path),
  );
