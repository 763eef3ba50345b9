/** Describes Omni-Paxos trace events for reports. */

import { type EventFormatters, span } from '../../../src/builtin/consensus/words.ts';

export const omniPaxosEvents: EventFormatters = {
  logRecovered: ({ lastIndex, term }) => [
    'disk',
    'recovers',
    `finds on its disk: log up to ${lastIndex}, promised ballot ${term}`,
  ],
  ballotRecovered: ({ acceptedIn }) => [
    'disk',
    `from ballot ${acceptedIn}`,
    `finds that its log was accepted in ballot ${acceptedIn}`,
  ],
  connection: ({ isConnected, heard }) => [
    'role',
    isConnected ? 'connected' : 'not connected',
    isConnected
      ? `is quorum-connected again: ${heard.join(', ')}`
      : `hears from ${heard.length === 0 ? 'no node' : `only ${heard.join(', ')}`}, and so cannot be elected`,
  ],
  ballotRaised: ({ ballot, lost }) => [
    'role',
    `ballot ${ballot}`,
    `hears no node that could lead in ballot ${lost}, and offers to lead in ballot ${ballot}`,
  ],
  voteAsked: ({ to, term }) => [
    'other',
    'prepare',
    `asks ${to} to promise ballot ${term}, and reports the state of its log`,
  ],
  voteSent: ({ candidate, term }) => [
    'vote',
    `promises ${term}`,
    `promises ballot ${term} to ${candidate}, and reports the state of its log`,
  ],
  prepared: ({ quorum, term }) => [
    'role',
    'prepared',
    `has promises for ballot ${term} from ${quorum.join(', ')}, and adopts the most up-to-date of their logs`,
  ],
  synchronised: ({ term, lastIndex }) => [
    'log',
    `in ballot ${term}`,
    `has the leader's log, up to ${lastIndex}, and accepts in ballot ${term}`,
  ],
  leadHeard: ({ isHeard, term }) => [
    'role',
    isHeard ? 'heard again' : 'not heard',
    isHeard
      ? `gets responses from a quorum again, and continues to lead in ballot ${term}`
      : `gets no responses from a quorum in ballot ${term}, and accepts no requests`,
  ],
  transferStarted: ({ to, term }) => [
    'role',
    `to ${to}`,
    `starts to transfer the leadership of ballot ${term} to ${to}, and accepts no commands`,
  ],
  takeOverSent: ({ to }) => ['role', `${to}!`, `tells ${to} to lead in a higher ballot`],
  transferEnded: ({ to, term }) => [
    'role',
    'goes on',
    `continues to lead in ballot ${term}: ${to} has not taken over`,
  ],
  stopSign: ({ index, members }) => [
    'log',
    `stop ${index}`,
    `appends a stop-sign at ${index}: the next configuration is ${members.join(', ')}`,
  ],
  configured: ({ index, members }) => [
    'role',
    'members',
    `uses the configuration ${members.join(', ')}, as the stop-sign at ${index} says`,
  ],
  append: ({ index, count, term }) => [
    'log',
    `+${span(index, count)}`,
    `appends ${span(index, count)} to its log, in ballot ${term}`,
  ],
  appendAcknowledged: ({ index, leader, term }) => [
    'other',
    `ack ${index}`,
    `tells ${leader} that it accepted the log up to ${index} in ballot ${term}`,
  ],
  conflictTruncated: ({ index, count, commit }) => [
    'log',
    `−${span(index, count)}`,
    `removes ${span(index, count)} from its log, which the best log does not have; ${commit} was decided`,
  ],
  matchAdvanced: ({ peer, match, term }) => [
    'other',
    `${peer} has ${match}`,
    `learns that ${peer} accepted the log up to ${match} in ballot ${term}`,
  ],
  snapshotInstalled: ({ index, removed }) => [
    'log',
    `snapshot ${index}`,
    `restarts its log after a snapshot of ${index}${removed === 0 ? '' : `, and drops ${removed} of its own entries`}`,
  ],
};
