/** Recovers a node's state from its write-ahead log. */

import { broken } from '../../../packages/core/invariant.ts';
import { RaftLog } from '../../../src/builtin/consensus/raft/log.ts';
import { groundOf } from './ballot.ts';
import type { Membership } from './membership.ts';
import type { OmniPaxosRecord, Snapshot } from './messages.ts';

export interface Recovered<Command> {
  readonly promised: number;
  readonly acceptedIn: number;
  /** A lower bound: the decided index at the last write. */
  readonly decided: number;
  readonly log: RaftLog<Command>;
  readonly snapshot: Snapshot | undefined;
  /** Undefined in the initial configuration. */
  readonly membership: Membership | undefined;
}

/**
 * Replays the records in order. Throws BrokenInvariant on one that is not Omni-Paxos's or that
 * contradicts those before it.
 */
export function recover<Command>(records: readonly unknown[]): Recovered<Command> {
  let promised = 0;
  let acceptedIn = 0;
  let decided = 0;
  let snapshot: Snapshot | undefined;
  let membership: Membership | undefined;
  const log = new RaftLog<Command>();
  for (const record of records as readonly OmniPaxosRecord<Command>[]) {
    switch (record.kind) {
      case 'promise':
        if (record.ballot < promised) broken(`promise of ${record.ballot} after ${promised}`);
        promised = record.ballot;
        break;
      case 'accept':
        acceptedIn = record.ballot;
        decided = record.decided;
        log.replaceFrom(record.after + 1, record.entries, 0);
        break;
      case 'snapshot': {
        const { kind: _, ...found } = record;
        snapshot = found;
        membership = found.membership;
        log.restart(found, 0);
        break;
      }
      case 'configuration': {
        const { kind: _, ...found } = record;
        membership = found;
        promised = groundOf(found.number);
        acceptedIn = promised;
        decided = Math.max(decided, found.since);
        break;
      }
      default:
        broken(`not a record of an omni-paxos node: ${JSON.stringify(record)?.slice(0, 200)}`);
    }
  }
  if (acceptedIn > promised) broken(`accepted in ${acceptedIn}, but promised only ${promised}`);
  log.completed(0);
  return { promised, acceptedIn, decided, log, snapshot, membership };
}
