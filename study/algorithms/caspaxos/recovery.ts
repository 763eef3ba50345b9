/** Recovery from the WAL, and WAL compaction. */

import { broken } from '../../../packages/core/invariant.ts';
import { compareBallots, zeroBallot } from '../../../src/builtin/consensus/paxos/ballot.ts';
import { registerAt } from './caspaxos.ts';
import type { CasPaxos } from './core.ts';
import type { CasPaxosRecord } from './messages.ts';

/**
 * Replays records in the order written. Returns how many sessions were opened. Throws
 * BrokenInvariant when they are not a CASPaxos node's.
 */
export function recover(node: CasPaxos, records: readonly unknown[]): number {
  let opened = 0;
  for (const record of records as readonly CasPaxosRecord[]) {
    switch (record.kind) {
      case 'promise':
        registerAt(node, record.key).acceptor.promise(record.ballot);
        break;
      case 'accept':
        registerAt(node, record.key).acceptor.accept(record.ballot, record.state);
        break;
      case 'sessions':
        opened = record.opened;
        break;
      default:
        broken(`not a record of a CASPaxos node: ${JSON.stringify(record)}`);
    }
  }
  return opened;
}

/** The compacted WAL: the last accepted state and the highest promise of each register. */
export function compactedRecords(
  { registers }: CasPaxos,
  opened: number,
): readonly CasPaxosRecord[] {
  const records: CasPaxosRecord[] = [{ kind: 'sessions', opened }];
  for (const { key, acceptor } of registers.values()) {
    const { accepted, promised } = acceptor;
    if (accepted !== undefined) {
      records.push({ kind: 'accept', key, ballot: accepted.ballot, state: accepted.value });
    }
    if (compareBallots(promised, accepted?.ballot ?? zeroBallot) > 0) {
      records.push({ kind: 'promise', key, ballot: promised });
    }
  }
  return records;
}
