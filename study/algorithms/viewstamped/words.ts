/** Describes the trace events of Viewstamped Replication for reports. */

import { type EventFormatters, span } from '../../../src/builtin/consensus/words.ts';

export const viewstampedEvents: EventFormatters = {
  logRecovered: ({ lastIndex, term }) => [
    'disk',
    'recovers',
    `finds on its disk: log up to ${lastIndex}, view ${term}`,
  ],
  viewRecovered: ({ lastNormal }) => [
    'disk',
    `from view ${lastNormal}`,
    `finds that its last normal view was ${lastNormal}`,
  ],
  higherTermSeen: ({ term, from }) => [
    'other',
    `view ${term}`,
    `hears from ${from} of view ${term}`,
  ],
  becomeCandidate: ({ term }) => [
    'role',
    'next primary',
    `is to lead view ${term}, which has not begun`,
  ],
  viewWanted: ({ term }) => ['role', `wants ${term}`, `enters view ${term} and asks all others to`],
  viewWantedBy: ({ term, from }) => [
    'other',
    `${from} wants ${term}`,
    `hears that ${from} wants view ${term}`,
  ],
  voteSent: ({ candidate, term }) => [
    'vote',
    `log to ${candidate}`,
    `tells ${candidate}, the primary of view ${term}, what its log holds, and ignores earlier views from now on`,
  ],
  prepared: ({ quorum, term }) => [
    'role',
    'has the logs',
    `knows the logs of ${quorum.join(', ')}, a majority, and begins view ${term} with the most up-to-date one`,
  ],
  synchronised: ({ term, lastIndex }) => [
    'log',
    `in view ${term}`,
    `has the log of view ${term}, up to ${lastIndex}, and takes part in it`,
  ],
  stateWanted: ({ from, index, term }) => [
    'other',
    'lacks state',
    `asks ${from} for what follows ${index}, in view ${term}`,
  ],
  append: ({ index, count, term }) => [
    'log',
    `+${span(index, count)}`,
    `appends ${span(index, count)} to its log, in view ${term}`,
  ],
  appendAcknowledged: ({ index, leader, term }) => [
    'other',
    `ack ${index}`,
    `tells ${leader} that it has the log of view ${term} up to ${index}`,
  ],
  conflictTruncated: ({ index, count, commit }) => [
    'log',
    `−${span(index, count)}`,
    `removes ${span(index, count)} from its log; ${commit} was known to be committed`,
  ],
  matchAdvanced: ({ peer, match, term }) => [
    'other',
    `${peer} has ${match}`,
    `learns that ${peer} has the log of view ${term} up to ${match}`,
  ],
  snapshotInstalled: ({ index, removed }) => [
    'log',
    `snapshot ${index}`,
    `restarts its log after a snapshot of ${index}${removed === 0 ? '' : `, and drops ${removed} of its own operations`}`,
  ],
};
