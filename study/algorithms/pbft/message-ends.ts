/** Maps PBFT trace events to message sends and receipts. */

import {
  arrivedAs,
  type MessageEndOf,
  sentAs,
} from '../../../src/builtin/consensus/message-ends.ts';

export const pbftMessageEnd: MessageEndOf = (event) => {
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others show no message
  switch (event.ev) {
    case 'viewWanted':
      return sentAs('viewChange', event.term, event.node);
    case 'viewWantedBy':
      return arrivedAs('viewChange', event.term, event.from);
    default:
      return undefined;
  }
};
