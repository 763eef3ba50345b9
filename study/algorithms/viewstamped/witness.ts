/** Derives trace events from the records that a replica persists and the messages that it sends. */

import type { AlgorithmConfig, NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { chainOf, hashDecided } from '../../../src/builtin/consensus/hash.ts';
import type { Witness } from '../../../src/builtin/consensus/outbox.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import { primaryOf } from './core.ts';
import type { ViewstampedMessage, ViewstampedRecord } from './messages.ts';
import type { Recovered } from './recovery.ts';

/** Immediately traces the recovered state. */
export function viewstampedWitness<C>(
  trace: NonNullable<TraceSink>,
  { view, lastNormal, log, snapshot }: Recovered<C>,
  { members }: AlgorithmConfig,
): Witness<ViewstampedMessage<C>, ViewstampedRecord<C>> {
  const voteIn = (of: number): NodeId | null =>
    of === 0 ? null : (primaryOf(of, members) ?? null);
  const disk = { term: view, vote: voteIn(view), lastIndex: log.lastIndex };
  let chain = 0;
  for (const { term, command } of log.from(log.offset + 1, log.lastIndex)) {
    chain = chainOf(chain, term, hashDecided(command));
  }
  trace({ ev: 'viewRecovered', term: view, lastNormal });
  const recovered = { ev: 'logRecovered', ...disk, lastTerm: log.lastTerm, chain } as const;
  if (snapshot === undefined) trace(recovered);
  else trace({ ...recovered, snapshot: { index: snapshot.index, term: snapshot.term } });
  return {
    sent: (to, message, afterDurable) => {
      const { view: term } = message;
      if (message.kind === 'doViewChange') {
        trace({ ev: 'voteSent', term, candidate: to, afterDurable });
      } else if (message.kind === 'getState') {
        trace({ ev: 'stateWanted', term, from: to, index: message.op });
      } else if (message.kind === 'prepareOk') {
        const { op: index, round } = message;
        if (index > 0) trace({ ev: 'appendAcknowledged', term, leader: to, index, afterDurable });
        if (round > 0) trace({ ev: 'roundAnswered', term, to, round });
      }
    },
    written: (sequence, records) => {
      for (const record of records) {
        if (record.kind === 'view') {
          disk.term = record.view;
          disk.vote = voteIn(record.view);
        } else {
          disk.lastIndex =
            record.kind === 'snapshot' ? record.index : record.after + record.entries.length;
        }
      }
      trace({ ev: 'persist', sequence, ...disk, records: records.length });
    },
  };
}
