/**
 * Reads pre-votes although a mapping omits them, if their type says what they are and they state
 * their log in the fields of `requestVote`.
 */

import type { Mapped } from './mapping.ts';
import { Matcher } from './matcher.ts';

const preVoteRequest = /^(?:request_?)?pre_?vote_?(?:req(?:uest)?|args)?$/i;

/** Undefined unless messages of this type are such pre-votes. */
export function preVoteMatcher(type: string, all: readonly Mapped[]): Matcher | undefined {
  const request = all.find(({ kind }) => kind === 'requestVote');
  if (!request || !preVoteRequest.test(type) || all.some(({ kind }) => kind === 'preVote'))
    return undefined;
  const { when, ...fields } = request.mapping;
  const { lastIndex, lastTerm } = fields;
  // A pre-vote without those fields would seem to state an empty log.
  if (when || !lastIndex || JSON.stringify([lastIndex, lastTerm]).includes('?')) return undefined;
  if (request.traffic.stateless?.includes(type)) return undefined;
  return new Matcher({ ...request, kind: 'preVote', mapping: { ...fields, type } });
}
