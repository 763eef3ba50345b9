/** Recovers a replica's state from its write-ahead log. */

import { broken } from '../../../packages/core/invariant.ts';
import { RaftLog } from '../../../src/builtin/consensus/raft/log.ts';
import type { Snapshot, ViewstampedRecord } from './messages.ts';

export interface Recovered<Command> {
  /** 0: this is the first start. */
  readonly view: number;
  readonly lastNormal: number;
  /** A lower bound: the commit-number at the last write. */
  readonly commit: number;
  readonly log: RaftLog<Command>;
  readonly snapshot: Snapshot | undefined;
}

/**
 * Replays the records in order. Throws BrokenInvariant on one that is not of this algorithm or that
 * contradicts those before it.
 */
export function recover<Command>(records: readonly unknown[]): Recovered<Command> {
  let view = 0;
  let lastNormal = 0;
  let commit = 0;
  let snapshot: Snapshot | undefined;
  const log = new RaftLog<Command>();
  for (const record of records as readonly ViewstampedRecord<Command>[]) {
    switch (record.kind) {
      case 'view':
        if (record.view < view) broken(`view ${record.view} after view ${view}`);
        view = record.view;
        break;
      case 'log':
        lastNormal = record.view;
        commit = record.commit;
        log.replaceFrom(record.after + 1, record.entries, 0);
        break;
      case 'snapshot': {
        const { kind: _, ...found } = record;
        snapshot = found;
        log.restart(found, 0);
        break;
      }
      default:
        broken(`not a record of a viewstamped node: ${JSON.stringify(record)?.slice(0, 200)}`);
    }
  }
  if (lastNormal > view) broken(`a log of view ${lastNormal}, but only view ${view} was entered`);
  log.completed(0);
  return { view, lastNormal, commit: Math.max(commit, snapshot?.index ?? 0), log, snapshot };
}
