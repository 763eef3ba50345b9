/** Describes Raft's trace events for reports. */

import { type EventFormatters, span } from '../words.ts';

export const raftEvents: EventFormatters = {
  logRecovered: ({ lastIndex, term, vote }) => [
    'disk',
    'recovers',
    `finds on its disk: log up to ${lastIndex}, term ${term}, vote for ${vote ?? 'no node'}`,
  ],
  higherTermSeen: ({ term, from }) => [
    'other',
    `term ${term}!`,
    `learns from ${from} of term ${term}`,
  ],
  voteAsked: ({ to, term, lastIndex, lastTerm }) => [
    'other',
    'asks',
    `asks ${to} for its vote in term ${term}; its own log ends at ${lastIndex} of term ${lastTerm}`,
  ],
  voteRefused: ({ candidate, term, reason }) => [
    'vote',
    'refuses',
    `refuses ${candidate} its vote in term ${term}: ${reason}`,
  ],
  preVoteRefused: ({ candidate, term }) => [
    'vote',
    'refuses',
    `rejects the pre-vote of ${candidate} in term ${term}`,
  ],
  voteSent: ({ candidate, term }) => [
    'other',
    `votes ${candidate}`,
    `sends its vote to ${candidate} for term ${term}`,
  ],
  voteGranted: ({ candidate, term, lastIndex, lastTerm }) => [
    'vote',
    `votes ${candidate}`,
    `votes for ${candidate} in term ${term}, whose log ends at ${lastIndex} of term ${lastTerm}`,
  ],
  append: ({ index, count, term, role }) => [
    'log',
    `+${span(index, count)}`,
    `appends ${span(index, count)} to its log, as ${role} in term ${term}`,
  ],
  appendAcknowledged: ({ index, leader, term }) => [
    'other',
    `ack ${index}`,
    `tells ${leader} that it holds the log of term ${term} up to ${index}`,
  ],
  appendRejected: ({ leader, prevIndex, hintIndex }) => [
    'log',
    'rejects',
    `rejects entries from ${leader}: its log does not match at ${prevIndex}, perhaps at ${hintIndex}`,
  ],
  configAppended: ({ index, members, next }) => [
    'log',
    next === undefined ? `members ${index}` : `joint ${index}`,
    next === undefined
      ? `uses the configuration ${members.join(', ')} from index ${index} on`
      : `needs majorities of both ${members.join(', ')} and ${next.join(', ')} from index ${index} on`,
  ],
  configCutOff: ({ index, members }) => [
    'log',
    `members −${index}`,
    `uses the configuration ${members.join(', ')} again: the change at ${index} was removed`,
  ],
  catchUpStarted: ({ nodes }) => [
    'other',
    'catch up',
    `sends its log to ${nodes.join(', ')}, which ${nodes.length === 1 ? 'is' : 'are'} to become ${nodes.length === 1 ? 'a member' : 'members'}`,
  ],
  snapshotSent: ({ to, index }) => [
    'other',
    `snapshot ${index}`,
    `begins to send ${to} a snapshot of everything up to ${index}`,
  ],
  snapshotInstalled: ({ index, removed }) => [
    'log',
    `snapshot ${index}`,
    `restarts its log after the leader's snapshot of ${index}${removed === 0 ? '' : `, and drops ${removed} of its own entries`}`,
  ],
  snapshotNotNeeded: ({ index }) => [
    'commit',
    `commit ${index}`,
    `has everything up to ${index}, which the leader's snapshot covers, and keeps its log`,
  ],
  transferStarted: ({ to, term }) => [
    'role',
    `to ${to}`,
    `starts to transfer the leadership of term ${term} to ${to}, and accepts no commands`,
  ],
  timeoutNowSent: ({ to }) => [
    'role',
    `${to}!`,
    `tells ${to}, which has its whole log, to take over`,
  ],
  transferEnded: ({ to, term }) => [
    'role',
    'goes on',
    `continues to lead term ${term}: ${to} has not taken over`,
  ],
  conflictTruncated: ({ index, count, commit }) => [
    'log',
    `−${span(index, count)}`,
    `removes ${span(index, count)} from its log, which conflicted with the leader's; it had committed up to ${commit}`,
  ],
  matchAdvanced: ({ peer, match, term }) => [
    'other',
    `${peer} has ${match}`,
    `learns that ${peer} holds its log up to ${match}, in term ${term}`,
  ],
};
