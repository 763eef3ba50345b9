/**
 * Derives trace events from the records that a PBFT replica persists and the messages that it
 * sends.
 */

import type { Witness } from '../../../src/builtin/consensus/outbox.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import type { Order, PbftMessage, PbftRecord } from './messages.ts';
import type { Promised } from './trace.ts';

/** Immediately traces the recovered state. */
export function pbftWitness(
  trace: NonNullable<TraceSink>,
  durable: readonly unknown[],
): Witness<PbftMessage, PbftRecord> {
  const disk = { term: 0, lastIndex: 0, after: 0 };
  const promises = new Map<number, Promised>();
  const note = (record: PbftRecord): void => {
    if (record.kind === 'view') disk.term = record.view;
    else if (record.kind === 'accepted') {
      const { sequence, view, digest } = record.order;
      disk.lastIndex = Math.max(disk.lastIndex, sequence);
      promises.set(sequence, {
        ...promises.get(sequence),
        slot: sequence,
        accepted: [view, digest],
      });
    } else if (record.kind === 'prepared') {
      const { sequence, view, digest } = record.prePrepare;
      promises.set(sequence, {
        ...promises.get(sequence),
        slot: sequence,
        prepared: [view, digest],
      });
    } else if (record.kind === 'snapshot') {
      disk.after = record.sequence;
      promises.clear();
    }
  };
  for (const record of durable as readonly PbftRecord[]) note(record);
  const { term, after } = disk;
  trace({ ev: 'pbftRecovered', term, after, promises: [...promises.values()] });
  promises.clear();
  let last: Order | undefined;
  return {
    sent: (_, message, afterDurable) => {
      // Trace a broadcast only once.
      if ((message.kind !== 'prepare' && message.kind !== 'commit') || message === last) return;
      last = message;
      const { kind: what, view, sequence: slot, digest } = message;
      trace({ ev: 'orderPromised', what, term: view, slot, digest, afterDurable });
    },
    written: (sequence, records) => {
      for (const record of records) {
        if (record.kind === 'view') disk.term = record.view;
        if (record.kind === 'accepted') {
          disk.lastIndex = Math.max(disk.lastIndex, record.order.sequence);
        }
      }
      const { term: view, lastIndex } = disk;
      trace({
        ev: 'persist',
        sequence,
        term: view,
        vote: null,
        lastIndex,
        records: records.length,
      });
    },
  };
}
