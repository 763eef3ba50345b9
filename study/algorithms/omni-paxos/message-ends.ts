/** Maps Omni-Paxos trace events to message sends and receipts. */

import {
  arrivedAs,
  type MessageEndOf,
  sentAs,
} from '../../../src/builtin/consensus/message-ends.ts';

export const omniPaxosMessageEnd: MessageEndOf = (event) => {
  const { node } = event;
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others show no message
  switch (event.ev) {
    case 'voteAsked':
      return sentAs('prepare', event.term, node, event.to);
    case 'voteSent':
      return arrivedAs('prepare', event.term, event.candidate, node);
    case 'append': {
      const last = event.index + event.count - 1;
      return (event.role === 'leader' ? sentAs : arrivedAs)('accept', event.term, last);
    }
    case 'appendAcknowledged':
      return sentAs('accepted', event.term, event.index, node, event.leader);
    case 'matchAdvanced':
      return arrivedAs('accepted', event.term, event.match, event.peer, node);
    default:
      return undefined;
  }
};
