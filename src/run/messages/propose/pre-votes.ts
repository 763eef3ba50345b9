/** Finds the pre-votes, and tells them from votes where both have one type. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { meets } from '../../../system-kind/messages/values.ts';
import { fractionOf, textAt } from './columns.ts';
import { matchesOf } from './matches.ts';
import { latestRequests } from './polls.ts';
import { termIn } from './raft-terms.ts';
import {
  fieldNamed,
  isBoolean,
  isScalar,
  type MessageType,
  marked,
  pathsIn,
  responseWord,
  type Sample,
  samplesOf,
  sole,
} from './samples.ts';
import { statusesAt } from './statuses.ts';

type When = MessageMapping['when'];

/** Matches the `normalized` name of a type or a flag that marks a pre-vote. */
export const preVoteName = /pre(vote|elect)|^(is)?pre$|dryrun/;

/**
 * Returns the condition that a flag named like `preVote` is false, even if the run never sets it.
 */
function namedPreVoteIsFalse({ fields }: MessageType): When {
  const flag = fieldNamed(fields, [preVoteName], isBoolean);
  return flag === undefined ? undefined : { [flag]: false };
}

/** Returns the conditions on each field that is a flag, or that has one of two words. */
function flagConditions({ fields, samples }: MessageType): NonNullable<When>[] {
  const words = pathsIn(fields, (value) => typeof value === 'string' && !/\d/.test(value))
    .map((path) => statusesAt(samples, path))
    .filter(({ length }) => length === 2);
  const flags = pathsIn(fields, isBoolean).map((path) =>
    [false, true].map((value) => ({ [marked(fields, path) ?? path]: value })),
  );
  return [...flags, ...words].flat();
}

/**
 * Returns the condition that selects the real requests for votes, or undefined if there seem to be
 * no pre-votes. A winner's last request before its first append is real, and pre-votes precede it.
 */
export function realRequestIn(campaign: MessageType, firstAppends: readonly Sample[]): When {
  const requestsByWinner = firstAppends
    .map(({ message, order }) =>
      campaign.samples.filter((one) => one.message.from === message.from && one.order < order),
    )
    .filter((own) => own.length > 0);
  const fits = (when: When): boolean =>
    requestsByWinner.every((own) => meets(own.at(-1)?.message.fields, when)) &&
    requestsByWinner.some((own) => {
      const last = own.at(-1) as Sample;
      const before = own.findLast((one) => one !== last && one.message.to === last.message.to);
      const hasPolled = (all: readonly Sample[]): boolean =>
        all.some((one) => !meets(one.message.fields, when));
      // Some nodes poll only after a restart, and then for the term in which they campaign.
      const isSameTerm =
        before && textAt(before, termIn(campaign)) === textAt(last, termIn(campaign));
      return requestsByWinner.every(hasPolled) || (isSameTerm && hasPolled([before]));
    });
  return namedPreVoteIsFalse(campaign) ?? sole(flagConditions(campaign).filter(fits));
}

/**
 * Returns the condition that selects the real votes, given that of the real requests and the
 * pre-votes that have a type of their own. Undefined if none is needed. Null if the type also
 * responds to pre-votes and no field tells them apart, so that it must not be mapped.
 */
export function realVoteIn(
  votes: MessageType,
  campaign: MessageType,
  real: When,
  ownPolls: readonly Sample[],
): When | null {
  const named = namedPreVoteIsFalse(votes);
  if (named !== undefined) return named;
  const conditions = flagConditions(votes);
  const textOf = (when: When): string => JSON.stringify(when ?? {}).replace('?', '');
  const echoed = conditions.find((when) => textOf(when) === textOf(real));
  if (echoed !== undefined) return echoed;
  const [requests, polls] = [true, false].map((isReal) =>
    campaign.samples.filter(({ message }) => meets(message.fields, real) === isReal),
  ) as [Sample[], Sample[]];
  const isPoll = new Set<Sample | undefined>([...polls, ...ownPolls]);
  const unpaired = votes.samples.filter(({ message }) => !message.request);
  const latest = latestRequests(unpaired, [...campaign.samples, ...ownPolls]);
  const suspects = unpaired.filter((one) => isPoll.has(latest.get(one)));
  // A vote may be sent after the next pre-vote, but never before the first real request.
  const asked = latestRequests(suspects, requests);
  const certain = suspects.filter((one) => asked.get(one) === undefined);
  if ((real ? suspects : certain).length === 0) return undefined;
  const others = unpaired.filter((one) => !isPoll.has(latest.get(one)));
  const fits = (when: When): boolean =>
    certain.length > 0 &&
    !certain.some(({ message }) => meets(message.fields, when)) &&
    fractionOf(others, ({ message }) => meets(message.fields, when)) > 0.5;
  return sole(conditions.filter(fits)) ?? null;
}

/** Returns the field whose presence selects a variant of a `oneof`, with its dot, if any. */
function variantIn({ when = {} }: MessageMapping, types: readonly MessageType[]): string {
  const isVariant = (path: string): boolean =>
    types.some(({ fields }) => fields[0]?.has(path) && !isScalar(fields[0].get(path)));
  const field = Object.keys(when).find((path) => when[path] === '*' && isVariant(path));
  return field === undefined ? '' : `${field}.`;
}

/** Returns the mapping of the real request, with the selector and the variant of another type. */
function retyped(
  real: MessageMapping,
  { selector }: MessageType,
  types: readonly MessageType[],
): MessageMapping {
  const [from, to] = [variantIn(real, types), variantIn(selector, types)];
  const moved = (path: MessageMapping['term']): MessageMapping['term'] =>
    typeof path === 'string' && path.startsWith(from) ? to + path.slice(from.length) : path;
  const [term, lastIndex, lastTerm] = [real.term, real.lastIndex, real.lastTerm].map(moved);
  return { ...selector, group: moved(real.group), term, lastIndex, lastTerm };
}

/** Returns the mapping of the real request with the other value of its flag, if it has one. */
function reversed(real: MessageMapping, types: readonly MessageType[]): MessageMapping[] {
  const [path, value] = Object.entries(real.when ?? {}).at(-1) ?? [];
  if (path === undefined) return [];
  const others = isBoolean(value)
    ? [{ [path]: !value }]
    : types
        .filter(({ selector }) => selector.type === real.type && !selector.when?.[path])
        .flatMap(flagConditions)
        .filter((when) => path in when && when[path] !== value);
  return others.map((when) => ({ ...real, when: { ...real.when, ...when } }));
}

/**
 * Returns the mapping of the pre-votes, if they state their log in the same fields as the `real`
 * request. Only those fields were compared with the logs, and some designs leave them empty.
 */
export function preVoteMapping(
  real: MessageMapping,
  types: readonly MessageType[],
): MessageMapping | undefined {
  if (real.lastIndex === undefined) return undefined;
  const samples = samplesOf(types);
  const statesLog = (mapping: MessageMapping): boolean =>
    matchesOf('preVote', mapping, samples).some(
      ({ content: { lastIndex = 0, lastTerm = 0 } }) => lastIndex > 0 && lastTerm > 0,
    );
  const named = types.filter(({ name }) => preVoteName.test(name) && !responseWord.test(name));
  return sole(
    [...named.map((type) => retyped(real, type, types)), ...reversed(real, types)].filter(
      statesLog,
    ),
  );
}
