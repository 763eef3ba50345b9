/** Guesses Raft's messages from their usual names, or else from their part in an election. */

import type { MessageMapping, MessageMappings } from '../../../system-kind/messages/mapping.ts';
import { meets } from '../../../system-kind/messages/values.ts';
import { respondsTo, usualFlagIn } from './behaviour.ts';
import type { NoteField } from './matches.ts';
import { latestRequests, withPreVoteNames } from './polls.ts';
import { preVoteMapping, preVoteName, realRequestIn, realVoteIn } from './pre-votes.ts';
import { logIn, prevIndexName } from './raft-log.ts';
import { Positions } from './raft-positions.ts';
import { termIn, withTerms } from './raft-terms.ts';
import {
  consentIn,
  fieldNamed,
  groupIn,
  isBoolean,
  type MessageType,
  pairedWith,
  refusalWord,
  responseWord,
  type Sample,
  samplesOf,
  selected,
  sole,
  valueIn,
} from './samples.ts';
import { usualStatusIn } from './statuses.ts';

const candidateName = /^candidate(id)?$/;

const isResponse = (type: MessageType): boolean =>
  responseWord.test(type.name) ||
  /grant|appended|voted|^http/.test(type.name) ||
  refusalWord.test(type.name) ||
  Object.values(consentIn(type) ?? {}).includes(true);

/** Names a node in the term of a message. */
function inTermOf(type: MessageType): (sample: Sample, node?: string) => string {
  const paths = [termIn(type)].flat();
  return ({ fields, message }, node = message.from) =>
    [node, ...paths.map((path) => valueIn(fields, path))].join();
}

function sendersOf(type: MessageType): Set<string> {
  const inTerm = inTermOf(type);
  return new Set(type.samples.map((one) => inTerm(one)));
}

function firstOfEachLeader(append: MessageType): Sample[] {
  const inTerm = inTermOf(append);
  return [...Map.groupBy(append.samples, (one) => inTerm(one)).values()].flatMap((own) =>
    own.slice(0, 1),
  );
}

/** The responses to candidates that went on to lead, except from their rivals. */
function votesForWinners(votes: MessageType, campaign: MessageType, append: MessageType): Sample[] {
  const [leaders, candidates] = [sendersOf(append), sendersOf(campaign)];
  const [ofVote, ofRequest] = [inTermOf(votes), inTermOf(campaign)];
  return votes.samples.filter((vote) => {
    const { from, to, request } = vote.message;
    const inTerm = (node: string) =>
      request ? ofRequest(request as Sample, node) : ofVote(vote, node);
    return leaders.has(inTerm(to)) && !candidates.has(inTerm(from));
  });
}

/**
 * Returns the later half of the responses on each link in each term, when the logs mostly match.
 */
function lastResponses(responses: MessageType): Sample[] {
  const inTerm = inTermOf(responses);
  const byLink = Map.groupBy(responses.samples, (one) => `${one.message.to} ${inTerm(one)}`);
  return [...byLink.values()].flatMap((own) => own.slice(Math.ceil(own.length / 2)));
}

/** Whether every leader sent this in its term, and only before it led. */
function precedesLeading(type: MessageType, append: MessageType): boolean {
  const [ofType, ofAppend] = [inTermOf(type), inTermOf(append)];
  const lastSent = new Map(type.samples.map((one) => [ofType(one), one.order]));
  return append.samples.every((one) => (lastSent.get(ofAppend(one)) ?? Infinity) < one.order);
}

/** As `Success` and `Conflict` do, so that a response needs no term. */
const namesOutcome = (type: MessageType): boolean =>
  Object.values(consentIn(type) ?? {}).some((value) => typeof value === 'string');

function responseTo(
  request: MessageType,
  types: readonly MessageType[],
  word: RegExp,
  needsTerm: boolean,
  conditionsOf: (responses: MessageType) => MessageMapping['when'] | null,
): MessageMapping | undefined {
  const paired = pairedWith(request, types);
  const separate = types.filter(
    (one) =>
      one !== request &&
      isResponse(one) &&
      !refusalWord.test(one.name) &&
      word.test(
        one.name +
          Object.keys(consentIn(one) ?? {})
            .join()
            .toLowerCase(),
      ),
  );
  const following = sole(
    types.filter((one) => respondsTo(one, request) && !refusalWord.test(one.name) && termIn(one)),
  );
  if (following?.samples.some(({ message }) => !message.request)) separate.push(following);
  // A type that precedes every request on some link may also respond to something else.
  const isEarly = ({ samples }: MessageType): number =>
    Number([...latestRequests(samples, request.samples).values()].includes(undefined));
  for (const type of [...paired, ...separate.toSorted((a, b) => isEarly(a) - isEarly(b))]) {
    const [consent, term] = [conditionsOf(type), termIn(type)];
    if (consent === null) continue;
    const isSeparate = type.selector.type !== undefined;
    // A response without a term may only acknowledge the delivery.
    if (
      term === undefined &&
      ((needsTerm && !namesOutcome(type)) ||
        !paired.includes(type) ||
        separate.some((one) => one.name !== type.name && termIn(one)))
    )
      continue;
    if (consent === undefined && !needsTerm && !/grant/.test(type.name)) continue;
    return {
      ...selected(type, consent),
      ...(isSeparate && { group: groupIn(type) }),
      ...((isSeparate || needsTerm) && { term }),
    };
  }
  return undefined;
}

/** Whether many granted votes go to nodes that are no candidates in their term. */
function reachesBystanders(
  votes: MessageType,
  when: MessageMapping['when'],
  campaign: MessageType,
): boolean {
  const granted = votes.samples.filter(
    ({ message }) => !message.request && meets(message.fields, when),
  );
  const [candidates, inTerm] = [sendersOf(campaign), inTermOf(votes)];
  const unasked = termIn(votes)
    ? granted.filter((one) => !candidates.has(inTerm(one, one.message.to)))
    : [];
  return 4 * unasked.length > granted.length;
}

function electionMappings(
  campaign: MessageType,
  append: MessageType | undefined,
  types: readonly MessageType[],
  polls: readonly Sample[],
  note: NoteField,
): MessageMappings {
  const real = realRequestIn(campaign, append ? firstOfEachLeader(append) : []);
  const conditionsOf = (votes: MessageType): MessageMapping['when'] | null => {
    const isReal = realVoteIn(votes, campaign, real, polls);
    if (isReal === null) {
      note('vote', `${votes.name} also responds to pre-votes, and no field tells which`);
      return null;
    }
    const granted = append ? votesForWinners(votes, campaign, append) : [];
    const consent =
      consentIn(votes) ??
      usualFlagIn(votes, granted, isReal) ??
      usualStatusIn(votes, granted, termIn(votes));
    const when = consent && { ...consent, ...isReal };
    if (when === undefined || !reachesBystanders(votes, when, campaign)) return when;
    note('vote', `${votes.name} also goes to nodes that asked for no vote`);
    return null;
  };
  return {
    requestVote: { ...selected(campaign, real), group: groupIn(campaign), term: termIn(campaign) },
    vote: responseTo(campaign, types, /vote|grant/, false, conditionsOf),
  };
}

/** By their numbers in etcd's raft.proto, which raft-rs shares. */
const etcdNames: Readonly<Record<string, string>> = {
  3: 'msgapp',
  4: 'msgappresp',
  5: 'msgvote',
  6: 'msgvoteresp',
  7: 'msgsnap',
  8: 'msgheartbeat',
  17: 'msgprevote',
};

function withEtcdName(type: MessageType): MessageType {
  const isEtcd = fieldNamed(type.fields, [/^rejecthint$/]) !== undefined;
  return {
    ...type,
    name: (isEtcd && /^\d+$/.test(type.name) && etcdNames[type.name]) || type.name,
  };
}

function appendMapping(type: MessageType, note: NoteField): MessageMapping {
  const term = termIn(type);
  const flag = fieldNamed(type.fields, [/^(has|is|with)snap(shot)?$/], isBoolean);
  if (flag !== undefined)
    note(
      'appendEntries.entries',
      `with ${flag}, it is a snapshot, whose indexes mean something else`,
    );
  // With a compound term, an index and a term do not identify an entry.
  const log = typeof term === 'string' && flag === undefined && logIn(type, term, note);
  return { ...type.selector, group: groupIn(type), term, ...log };
}

/** Only a leader sends an append. A snapshot may have the entries after it. */
const carriesEntries = (type: MessageType): boolean =>
  !type.name.includes('snap') &&
  appendMapping(type, () => undefined).entries !== undefined &&
  hasOneSenderPerTerm([type]);

/** A rejection differs from a success by a field, or else by its type. */
function responsesWithPositions(
  appended: MessageMapping,
  types: readonly MessageType[],
  positions: Positions,
): MessageMappings {
  const flagged = positions.rejection(appended);
  const others = (flagged ? [] : types)
    // A leader may go back in its log after the response to a snapshot too.
    .filter((one) => termIn(one) !== undefined && !one.name.includes('snap'))
    .map((one) => ({ ...one.selector, group: groupIn(one), term: termIn(one) }));
  const typed = sole(others.flatMap((one) => positions.rejectionOfType(one, appended) ?? []));
  const success = typed?.appended ?? appended;
  return {
    appended: { ...success, ...positions.ofAcknowledgement(success, typed !== undefined) },
    rejected: flagged ?? typed?.rejected,
  };
}

/** Adds what can be checked only against the entries of `appendEntries`. */
function withPositions(
  mappings: MessageMappings,
  types: readonly MessageType[],
  note: NoteField,
): MessageMappings {
  const [requestVote, append, appended] = [
    mappings.requestVote,
    mappings.appendEntries,
    mappings.appended,
  ].map((one) => [one].flat()[0]);
  if (append?.entries === undefined) return mappings;
  const positions = new Positions(samplesOf(types), append, note);
  const snapshot = types.find((one) => /snap/.test(one.name) && termIn(one) && !isResponse(one));
  if (snapshot === undefined)
    note('installSnapshot', 'this run had no snapshot; add it if the system sends any');
  return {
    ...mappings,
    requestVote: requestVote && { ...requestVote, ...positions.ofCandidate(requestVote) },
    ...(appended && responsesWithPositions(appended, types, positions)),
    installSnapshot:
      snapshot &&
      positions.snapshot({
        ...snapshot.selector,
        group: groupIn(snapshot),
        term: termIn(snapshot),
      }),
  };
}

/** Gives the usual names to etcd's numeric types, and to the types that behave like pre-votes. */
export function withRaftNames(all: readonly MessageType[]): MessageType[] {
  const types = withTerms(all).map(withEtcdName);
  const {
    requests,
    appends: [append],
    campaigns,
  } = requestsIn(types, () => undefined);
  if (append === undefined) return types;
  return withPreVoteNames(types, requests, campaigns, firstOfEachLeader(append.type));
}

/** Guesses which message types and fields are those of Raft. */
export function raftMappings(types: readonly MessageType[], note: NoteField): MessageMappings {
  const polls = types.filter((one) => preVoteName.test(one.name) && !isResponse(one));
  const { requestVote, vote, ...others } = mappingsWithoutPreVotes(
    types.filter(({ name }) => !preVoteName.test(name)),
    samplesOf(polls),
    note,
  );
  const [real] = [requestVote].flat();
  return { requestVote, vote, preVote: real && preVoteMapping(real, types), ...others };
}

/**
 * Returns the appends, and the other requests with a term. Of those, `named` has the name of a
 * request for votes, and `campaigns` behave like one.
 */
function requestsIn(types: readonly MessageType[], note: NoteField) {
  const requests = types.filter((one) => termIn(one) !== undefined && !isResponse(one));
  const has = ({ fields }: MessageType, patterns: readonly RegExp[]): boolean =>
    fieldNamed(fields, patterns, Boolean) !== undefined;
  const named =
    requests.find(({ name }) => /vote/.test(name)) ??
    requests.find((one) => has(one, [candidateName]));
  const others = requests.filter((one) => one !== named);
  const byName = others.filter(
    (one) =>
      /app(end|$)|heartbeat$|replicate|logrequest/.test(one.name) ||
      (has(one, [prevIndexName]) && !one.name.includes('snap')),
  );
  const unnamed = byName.some(carriesEntries) ? undefined : sole(others.filter(carriesEntries));
  const appends = [...byName, ...(unnamed ? [unnamed] : [])]
    .map((type) => ({ type, mapping: appendMapping(type, note) }))
    .sort((a, b) => Number(!a.mapping.entries) - Number(!b.mapping.entries))
    // Some followers send heartbeats too, and a rejection may repeat the previous index.
    .filter(
      ({ type, mapping }, _, [first]) =>
        mapping.entries !== undefined ||
        hasOneSenderPerTerm(first?.mapping.entries ? [first.type, type] : [type]),
    );
  const [append] = appends;
  const rest = requests.filter((one) => !appends.some(({ type }) => type === one));
  const campaigns = rest.filter((one) => append !== undefined && precedesLeading(one, append.type));
  return { appends, requests: rest, named, campaigns };
}

function mappingsWithoutPreVotes(
  types: readonly MessageType[],
  polls: readonly Sample[],
  note: NoteField,
): MessageMappings {
  const { appends, named, campaigns } = requestsIn(types, note);
  const [append] = appends;
  const campaign = named ?? sole(campaigns);
  const mappings = {
    ...(campaign && electionMappings(campaign, append?.type, types, polls, note)),
    ...(append && {
      appendEntries: appends.length > 1 ? appends.map(({ mapping }) => mapping) : append.mapping,
      appended: responseTo(
        append.type,
        types,
        /app(end|resp)|replicat|logresp/,
        true,
        (type) =>
          consentIn(type) ??
          usualFlagIn(type, type.samples) ??
          usualStatusIn(type, lastResponses(type), termIn(type)),
      ),
    }),
  };
  return withPositions(mappings, types, note);
}

function hasOneSenderPerTerm(types: readonly MessageType[]): boolean {
  const sent = types.flatMap((type) => {
    const paths = [termIn(type), groupIn(type)].flat();
    return type.samples.map(({ fields, message: { from } }) => ({
      from,
      term: paths.map((path) => valueIn(fields, path)).join(),
    }));
  });
  return Map.groupBy(sent, ({ term }) => term)
    .values()
    .every((own) => new Set(own.map(({ from }) => from)).size === 1);
}
