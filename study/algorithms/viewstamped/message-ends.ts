/** Maps the trace events of Viewstamped Replication to message sends and receipts. */

import {
  arrivedAs,
  type MessageEndOf,
  sentAs,
} from '../../../src/builtin/consensus/message-ends.ts';

export const viewstampedMessageEnd: MessageEndOf = (event) => {
  const { node } = event;
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others show no message
  switch (event.ev) {
    case 'viewWanted':
      return sentAs('startViewChange', event.term, node);
    case 'viewWantedBy':
      return arrivedAs('startViewChange', event.term, event.from);
    case 'append': {
      const last = event.index + event.count - 1;
      return (event.role === 'leader' ? sentAs : arrivedAs)('prepare', event.term, last);
    }
    case 'appendAcknowledged':
      return sentAs('prepareOk', event.term, event.index, node, event.leader);
    case 'matchAdvanced':
      return arrivedAs('prepareOk', event.term, event.match, event.peer, node);
    default:
      return undefined;
  }
};
