/** Maps the trace events of single-decree Paxos to message sends and receipts. */

import type { Traced } from '../invariants/traced.ts';
import { arrivedAs, type MessageEnd, sentAs } from '../message-ends.ts';
import { sameBallot } from '../paxos/ballot.ts';

/** Responses are omitted, because a proposer traces only the completed quorum. */
export function decreeMessageEnd(event: Traced): MessageEnd | undefined {
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others show none
  switch (event.ev) {
    case 'decreePrepared':
      return sentAs('prepare', event.key, event.ballot.round, event.ballot.node);
    case 'decreePromised':
      // A retransmitted prepare.
      if (sameBallot(event.before, event.ballot)) return undefined;
      return arrivedAs('prepare', event.key, event.ballot.round, event.ballot.node);
    case 'decreeProposed':
      return sentAs('accept', event.key, event.ballot.round, event.ballot.node);
    case 'decreeAccepted':
      return arrivedAs('accept', event.key, event.ballot.round, event.ballot.node);
    default:
      return undefined;
  }
}
