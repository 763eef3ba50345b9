/** Describes PBFT trace events for reports. */

import type { EventFormatters } from '../../../src/builtin/consensus/words.ts';

export const pbftEvents: EventFormatters = {
  pbftRecovered: ({ term, after, promises }) => [
    'disk',
    'recovers',
    `finds on its disk: view ${term}, a checkpoint at sequence number ${after}, and what it has promised of ${promises.length} later ones`,
  ],
  orderAccepted: ({ slot, term }) => [
    'log',
    `order ${slot}`,
    `accepts a batch for sequence number ${slot} in view ${term}, and no other one`,
  ],
  orderPrepared: ({ slot, term, by }) => [
    'vote',
    `proof ${slot}`,
    `has a prepared certificate from ${by.join(', ')}, a quorum, for sequence number ${slot} in view ${term}`,
  ],
  orderPromised: ({ what, slot, term }) => [
    'vote',
    `${what} ${slot}`,
    `broadcasts: ${what} sequence number ${slot} in view ${term}`,
  ],
  orderCommitted: ({ slot, by }) => [
    'commit',
    `commit ${slot}`,
    `knows that ${by.join(', ')}, a quorum, have prepared sequence number ${slot}: it is committed`,
  ],
  commit: ({ index, term }) => [
    'apply',
    `up to ${index}`,
    `executes everything up to request ${index}, as committed in view ${term}`,
  ],
  checkpointStable: ({ slot }) => [
    'disk',
    `stable ${slot}`,
    `has a stable checkpoint at sequence number ${slot}, and discards the log up to it`,
  ],
  viewWanted: ({ term }) => [
    'role',
    `wants ${term}`,
    `starts a view change to view ${term}, and sends its prepared certificates`,
  ],
  viewWantedBy: ({ term, from }) => [
    'other',
    `${from} wants ${term}`,
    `hears that ${from} wants view ${term}`,
  ],
  becomeFollower: ({ term, leader }) => [
    'other',
    `view ${term}`,
    `takes part in view ${term}, whose primary is ${leader}`,
  ],
  messageRefused: ({ from, message }) => [
    'other',
    `refuses ${from}`,
    `ignores a message from ${from} (${message}): it fails validation`,
  ],
};
