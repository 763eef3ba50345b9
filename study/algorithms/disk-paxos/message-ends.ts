/** Maps Disk Paxos trace events to message sends and receipts. */

import {
  arrivedAs,
  type MessageEndOf,
  sentAs,
} from '../../../src/builtin/consensus/message-ends.ts';

export const diskPaxosMessageEnd: MessageEndOf = (event) => {
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others show no message
  switch (event.ev) {
    case 'roundStarted':
      return sentAs('read', event.node, event.round);
    case 'blocksRead':
      return arrivedAs('read', event.by, event.number);
    default:
      return undefined;
  }
};
