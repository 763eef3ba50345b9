/**
 * Tests the readings of an inferred mapping against what the nodes do with the messages. That
 * another reading would violate nothing is no evidence, because it is also true of many bugs.
 */

import type { Refutation } from '../../../system-kind/messages/inferred.ts';
import type { Mapped, MessageKey, MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { type Matched, matchesOf, responsesOf } from '../propose/matches.ts';
import type { Proposal } from '../propose/propose.ts';
import { isNamedMatchIndex } from '../propose/raft-positions.ts';
import type { Sample } from '../propose/samples.ts';

const mappingsOf = (mapped: readonly Mapped[], kind: MessageKey): MessageMapping[] =>
  mapped.flatMap((one) => (one.kind === kind ? one.mapping : []));

/**
 * Whether a leader has sent a follower new entries that it would believe the follower to have. It
 * must have received a response that covers them, and none that may have lowered the index again.
 * A retransmission proves nothing, because the leader may not have read that response yet.
 */
function sendsAcknowledged(
  appends: readonly Matched[],
  responses: readonly Matched[],
  all: readonly Sample[],
): boolean {
  let highest = 0;
  return appends.some(({ sample: append, content: { prevIndex = 0, lastIndex = 0 } }) => {
    const known = Math.max(highest, prevIndex);
    highest = Math.max(highest, lastIndex);
    const earlier = all.filter(({ order }) => order < append.order);
    const stated = responses.filter(({ sample }) => sample.order < append.order);
    return (
      lastIndex > known &&
      stated.length === earlier.length &&
      stated.every(({ content }) => (content.lastIndex ?? 0) > known) &&
      stated.some(({ sample }) => (sample.arrivedAt ?? Infinity) <= (append.sentAt ?? 0))
    );
  });
}

/** Whether a leader has continued at an index that a response stated, without sending its entry. */
function skipsToAcknowledged(appends: readonly Matched[], responses: readonly Matched[]): boolean {
  const stated = new Set(responses.map(({ content }) => content.lastIndex));
  let highest: number | undefined;
  return appends.some(({ content: { prevIndex = 0, lastIndex = 0 } }) => {
    const skips = prevIndex > (highest ?? Infinity) && stated.has(prevIndex);
    highest = Math.max(highest ?? 0, lastIndex);
    return skips;
  });
}

/**
 * Whether the leaders show that they do not take the index of these responses for a match index.
 */
function ignoresIndex(
  appended: MessageMapping,
  mapped: readonly Mapped[],
  samples: readonly Sample[],
): boolean {
  const appends = mappingsOf(mapped, 'appendEntries').flatMap((one) =>
    matchesOf('appendEntries', one, samples),
  );
  const linkOf = ({ content }: Matched, leader: string, follower: string): string =>
    `${leader} ${follower} ${content.group} ${content.ballot}`;
  const [successes, all] = [appended, { ...appended, when: {} }].map((mapping) =>
    Map.groupBy(responsesOf('appended', mapping, samples, appends), (one) =>
      linkOf(one, one.sample.message.to, one.sample.message.from),
    ),
  );
  const links = [
    ...Map.groupBy(appends, (one) => linkOf(one, one.sample.message.from, one.sample.message.to)),
  ].map(([link, sent]) => ({
    sent,
    acknowledged: successes?.get(link) ?? [],
    responses: (all?.get(link) ?? []).map(({ sample }) => sample),
  }));
  return (
    links.some(({ sent, acknowledged, responses }) =>
      sendsAcknowledged(sent, acknowledged, responses),
    ) && !links.some(({ sent, acknowledged }) => skipsToAcknowledged(sent, acknowledged))
  );
}

/**
 * A field that is named as a match index is one. A leader that misuses any other still violates
 * `commit-quorum` under the next reading, once it commits too early.
 */
function refutedIndexes(
  mapped: readonly Mapped[],
  { samples }: Proposal,
  alternatives: readonly string[],
): Refutation[] {
  return mappingsOf(mapped, 'appended').flatMap((was) => {
    const { index, ...others } = was;
    if (typeof index !== 'string' || isNamedMatchIndex(index)) return [];
    if (!ignoresIndex(was, mapped, samples)) return [];
    const next = alternatives.find(
      (one) => one !== index && !ignoresIndex({ ...was, index: one }, mapped, samples),
    );
    return {
      kind: 'appended',
      was,
      is: { ...others, ...(next && { index: next }) },
      cause: `${index} is no match index, because leaders still send the entries below it`,
    };
  });
}

/**
 * A run may show a flag that marks pre-votes: a winner's last request lacks it, and the one before
 * has it.
 */
function refutedVotes(mapped: readonly Mapped[], { mappings }: Proposal): Refutation[] {
  const [request] = [mappings.requestVote ?? []].flat();
  const was = mappingsOf(mapped, 'requestVote').find(({ type }) => type === request?.type);
  const flags = Object.entries(request?.when ?? {}).filter(
    ([path]) => !(path in (was?.when ?? {})),
  );
  if (was === undefined || flags.length === 0 || mappingsOf(mapped, 'requestVote').length > 1)
    return [];
  const cause = `${flags.map(([path]) => path.replace('?', '')).join()} marks pre-votes, because such requests never elect a leader`;
  const [vote] = [mappings.vote ?? []].flat();
  return [
    {
      kind: 'requestVote',
      was,
      is: { ...was, when: { ...was.when, ...Object.fromEntries(flags) } },
      cause,
    },
    ...mappingsOf(mapped, 'vote').map(
      (one): Refutation => ({ kind: 'vote', was: one, ...(vote && { is: vote }), cause }),
    ),
  ];
}

/**
 * Returns the readings of `mapped` that a run refutes, each with its replacement. `run` is the
 * proposal for that run, and `matchIndexes` are the fields that fitted the trial runs as well.
 */
export const refutationsIn = (
  mapped: readonly Mapped[],
  run: Proposal,
  matchIndexes: readonly string[],
): Refutation[] => [...refutedIndexes(mapped, run, matchIndexes), ...refutedVotes(mapped, run)];
