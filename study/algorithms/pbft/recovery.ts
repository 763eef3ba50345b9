/** Recovers a replica's state from its write-ahead log. */

import { broken } from '../../../packages/core/invariant.ts';
import { isPrimary, keepOrder, type Pbft, signStatement, slotOf } from './core.ts';
import { replayLog } from './execution.ts';
import type { Checkpoint, PbftRecord } from './messages.ts';
import { firstView } from './quorums.ts';
import { digestOf } from './statements.ts';
import { recordOwnViewChange, takeOverAll } from './view-change.ts';

/** Replays the records into a new replica. Throws BrokenInvariant on an invalid record. */
export function recover(pbft: Pbft, records: readonly unknown[]): void {
  let proof: readonly Checkpoint[] = [];
  for (const record of records as readonly PbftRecord[]) {
    if (record.kind === 'stable') proof = record.proof;
    else replay(pbft, record);
  }
  const { sequence, state } = pbft.stable;
  if (sequence > 0) pbft.application.restore(state);
  pbft.executed = sequence;
  replayLog(pbft, proof);
  pbft.given = pbft.executed;
  if (!pbft.isActive) {
    recordOwnViewChange(pbft);
    return;
  }
  restoreVotes(pbft);
  if (pbft.newView !== undefined) takeOverAll(pbft, pbft.newView);
}

function replay(pbft: Pbft, record: Exclude<PbftRecord, { readonly kind: 'stable' }>): void {
  const { batches, keys } = pbft;
  switch (record.kind) {
    case 'view':
      if (record.view < pbft.view) broken(`view ${record.view} after view ${pbft.view}`);
      pbft.view = record.view;
      pbft.newView = record.newView;
      pbft.isActive = record.view === firstView || record.newView !== undefined;
      return;
    case 'accepted':
      keepOrder(pbft, record.order, record.batch);
      return;
    case 'prepared': {
      const { kind: _, ...prepared } = record;
      slotOf(pbft, prepared.prePrepare.sequence).prepared = prepared;
      return;
    }
    case 'committed': {
      const { sequence, commits, batch } = record;
      if (batch !== undefined) batches.set(digestOf(keys, batch), batch);
      const digest = commits[0]?.digest ?? broken(`nobody has committed ${sequence}`);
      slotOf(pbft, sequence).committed = { digest, commits };
      return;
    }
    case 'snapshot': {
      const { kind: _, ...snapshot } = record;
      pbft.slots.clear();
      pbft.stable = snapshot;
      return;
    }
    default:
      broken(`not a record of a pbft replica: ${JSON.stringify(record)?.slice(0, 200)}`);
  }
}

/**
 * Rebuilds this replica's prepares and commits of the current view, so that it can count and
 * retransmit them.
 */
function restoreVotes(pbft: Pbft): void {
  const { slots, self, view } = pbft;
  for (const { accepted, prepared, prepares, commits } of slots.values()) {
    if (accepted?.view !== view) continue;
    const { sequence, digest } = accepted;
    pbft.given = Math.max(pbft.given, sequence);
    const order = { view, sequence, digest };
    if (!isPrimary(pbft)) prepares.set(self, signStatement(pbft, { kind: 'prepare', ...order }));
    if (prepared?.prePrepare.view !== view) continue;
    commits.set(self, signStatement(pbft, { kind: 'commit', ...order }));
  }
}
