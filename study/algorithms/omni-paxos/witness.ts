/**
 * Derives trace events from the records that an Omni-Paxos node persists and the messages that it
 * sends.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { chainOf, hashDecided } from '../../../src/builtin/consensus/hash.ts';
import type { Witness } from '../../../src/builtin/consensus/outbox.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import { groundOf, ownerOf } from './ballot.ts';
import type { Membership } from './membership.ts';
import type { OmniPaxosMessage, OmniPaxosRecord } from './messages.ts';
import type { Recovered } from './recovery.ts';

/** Immediately traces the recovered state. */
export function omniPaxosWitness<C>(
  trace: NonNullable<TraceSink>,
  { promised, acceptedIn, log, snapshot }: Recovered<C>,
  membership: () => Membership,
): Witness<OmniPaxosMessage<C>, OmniPaxosRecord<C>> {
  const voteIn = (ballot: number): NodeId | null => ownerOf(ballot, membership().members) ?? null;
  const disk = { term: promised, vote: voteIn(promised), lastIndex: log.lastIndex };
  let chain = 0;
  for (const { term, command, configuration } of log.from(log.offset + 1, log.lastIndex)) {
    chain = chainOf(chain, term, hashDecided(command, configuration));
  }
  trace({ ev: 'ballotRecovered', term: promised, acceptedIn });
  const recovered = { ev: 'logRecovered', ...disk, lastTerm: log.lastTerm, chain } as const;
  if (snapshot === undefined) trace(recovered);
  else trace({ ...recovered, snapshot: { index: snapshot.index, term: snapshot.term } });
  const { number, since: index, members } = membership();
  if (number > 0) trace({ ev: 'configured', term: groundOf(number), index, members });
  let acknowledged = { term: 0, round: 0 };
  return {
    sent: (to, message, afterDurable) => {
      if (message.kind === 'promise') {
        trace({ ev: 'voteSent', term: message.ballot, candidate: to, afterDurable });
      } else if (message.kind === 'prepare') {
        const { ballot: term, length: lastIndex, acceptedIn: lastTerm } = message;
        trace({ ev: 'voteAsked', term, to, lastIndex, lastTerm, afterDurable });
      } else if (message.kind === 'accepted') {
        const { ballot: term, length: index, round } = message;
        trace({ ev: 'appendAcknowledged', term, leader: to, index, afterDurable });
        if (term === acknowledged.term && round <= acknowledged.round) return;
        acknowledged = { term, round };
        if (round > 0) trace({ ev: 'roundAnswered', term, to, round });
      }
    },
    written: (sequence, records) => {
      for (const record of records) {
        if (record.kind === 'promise') {
          disk.term = record.ballot;
          disk.vote = voteIn(record.ballot);
        } else if (record.kind === 'configuration') {
          disk.term = groundOf(record.number);
          disk.vote = null;
        } else {
          disk.lastIndex =
            record.kind === 'snapshot' ? record.index : record.after + record.entries.length;
        }
      }
      trace({ ev: 'persist', sequence, ...disk, records: records.length });
    },
  };
}
