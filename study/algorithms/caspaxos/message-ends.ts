/** Maps CASPaxos trace events to message sends and receipts. */

import type { Traced } from '../../../src/builtin/consensus/invariants/traced.ts';
import { arrivedAs, type MessageEnd, sentAs } from '../../../src/builtin/consensus/message-ends.ts';

/** Responses are omitted, because a proposer traces only the completed quorum. */
export function casPaxosMessageEnd(event: Traced): MessageEnd | undefined {
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others show none
  switch (event.ev) {
    case 'registerProposed':
      return sentAs('accept', event.key, event.ballot.round, event.ballot.node);
    case 'registerAccepted':
      if (event.ballot.node === event.node) return undefined;
      return arrivedAs('accept', event.key, event.ballot.round, event.ballot.node);
    default:
      return undefined;
  }
}
