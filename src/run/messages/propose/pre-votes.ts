/** Finds the pre-votes, and tells them from votes where both have one type. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { meets } from '../../../system-kind/messages/values.ts';
import { matchesOf } from './matches.ts';
import {
  fieldNamed,
  isBoolean,
  type MessageType,
  marked,
  pathsIn,
  responseWord,
  type Sample,
  samplesOf,
  sole,
} from './samples.ts';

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

/**
 * Returns the Boolean field and value that satisfy `fits`, or undefined unless exactly one does.
 */
function soleFlagCondition({ fields }: MessageType, fits: (when: When) => boolean): When {
  const conditions = pathsIn(fields, isBoolean).flatMap((path) =>
    [false, true].map((value) => ({ [marked(fields, path) ?? path]: value })),
  );
  return sole(conditions.filter(fits));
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
    requestsByWinner.length > 0 &&
    requestsByWinner.every(
      (own) =>
        meets(own.at(-1)?.message.fields, when) &&
        own.some((one) => !meets(one.message.fields, when)),
    );
  return namedPreVoteIsFalse(campaign) ?? soleFlagCondition(campaign, fits);
}

/**
 * Returns the condition that selects the real votes, given that of the real requests. Undefined if
 * none is needed. Null if the type also responds to pre-votes and no field tells them apart, so
 * that it must not be mapped.
 */
export function realVoteIn(votes: MessageType, campaign: MessageType, real: When): When | null {
  const named = namedPreVoteIsFalse(votes);
  if (named !== undefined || real === undefined) return named;
  const [path = ''] = Object.keys(real);
  const [echoedFlag] = pathsIn(
    votes.fields,
    (value, own) => isBoolean(value) && own === path.replace(/\?$/, ''),
  );
  if (echoedFlag !== undefined)
    return { [marked(votes.fields, echoedFlag) ?? echoedFlag]: real[path] as boolean };
  const isUnpairedPreVoteResponse = ({
    message: { from, to, request },
    order,
  }: Sample): boolean => {
    const asked = campaign.samples.findLast(
      (one) =>
        one.message.from === to && one.message.to === from && one.order < order && !one.isLost,
    );
    return !request && asked !== undefined && !meets(asked.message.fields, real);
  };
  return votes.samples.some(isUnpairedPreVoteResponse) ? null : undefined;
}

/** Returns the field whose presence selects a variant of a `oneof`, with its dot, if any. */
function variantIn({ when = {} }: MessageMapping): string {
  const field = Object.keys(when).find((path) => when[path] === '*');
  return field === undefined ? '' : `${field}.`;
}

/** Returns the mapping of the real request, with the selector and the variant of another type. */
function retyped(real: MessageMapping, { selector }: MessageType): MessageMapping {
  const [from, to] = [variantIn(real), variantIn(selector)];
  const moved = (path: MessageMapping['term']): MessageMapping['term'] =>
    typeof path === 'string' && path.startsWith(from) ? to + path.slice(from.length) : path;
  const [term, lastIndex, lastTerm] = [real.term, real.lastIndex, real.lastTerm].map(moved);
  return { ...selector, group: moved(real.group), term, lastIndex, lastTerm };
}

/** Returns the mapping of the real request with its flag reversed, if it has one. */
function reversed(real: MessageMapping): MessageMapping[] {
  const flag = Object.entries(real.when ?? {}).findLast(([, value]) => isBoolean(value));
  return flag ? [{ ...real, when: { ...real.when, [flag[0]]: !flag[1] } }] : [];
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
  return sole([...named.map((type) => retyped(real, type)), ...reversed(real)].filter(statesLog));
}
