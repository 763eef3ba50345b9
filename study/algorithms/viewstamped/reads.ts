/**
 * Linearizable reads without a write. The primary serves a read locally once a majority has
 * confirmed its view after the read arrived. No later view can have committed anything by then.
 *
 *     client      primary           backups
 *     read ------> readIndex = max(commit-number, op-number at the start of the view)
 *                  commit, round 7 ------->
 *                          <-------------- prepareOk, round 7
 *                  executed >= readIndex
 *          <------ response
 */

import { isMajority } from '../../../packages/core/quorum.ts';
import type { RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import type { PendingRead, Primary, Viewstamped } from './core.ts';
import { startRound } from './primary.ts';

export function onRead<C>(vr: Viewstamped<C>, request: RequestId): void {
  const { status: primary, commit, emitted } = vr;
  if (primary.kind !== 'primary') {
    vr.out.put({ kind: 'reject', request, reason: 'not-leader' });
    return;
  }
  if (vr.options.reads === 'local-leader') {
    serveRead(vr, { request, readIndex: emitted, round: 0 });
    return;
  }
  if (primary.reads.length >= vr.config.limits.maxPendingReads) {
    vr.out.put({ kind: 'reject', request, reason: 'overloaded' });
    return;
  }
  // Earlier views may have committed any operation in this view's initial log.
  const readIndex = Math.max(commit, primary.start);
  const round = primary.round + 1;
  primary.reads.push({ request, readIndex, round });
  vr.trace?.({ ev: 'readRequested', term: vr.view, request, readIndex, round });
  startRoundForReads(vr, primary);
}

/** Keeps at most one read round in flight. Reads that arrive meanwhile share the next one. */
function startRoundForReads<C>(vr: Viewstamped<C>, primary: Primary): void {
  const isWanted = (primary.reads.at(-1)?.round ?? 0) > primary.round;
  if (isWanted && isConfirmed(primary, primary.round)) startRound(vr, primary);
}

/** Whether a majority, the primary included, acknowledged this round or a later one. */
function isConfirmed({ backups, round: newest }: Primary, round: number): boolean {
  const acks = backups.filter((backup) => backup.round >= round).length;
  return newest >= round && isMajority(acks + 1, backups.length + 1);
}

/**
 * Releases the confirmed reads whose read index has been executed. Called at the end of every step.
 */
export function releaseReads<C>(vr: Viewstamped<C>): void {
  const { status: primary } = vr;
  if (primary.kind !== 'primary' || primary.reads.length === 0) return;
  for (let read = primary.reads[0]; read !== undefined; read = primary.reads[0]) {
    if (read.readIndex > vr.emitted || !isConfirmed(primary, read.round)) break;
    primary.reads.shift();
    serveRead(vr, read);
  }
  startRoundForReads(vr, primary);
}

function serveRead<C>(vr: Viewstamped<C>, read: PendingRead): void {
  vr.out.put({ kind: 'readReady', request: read.request });
  vr.trace?.({ ev: 'readConfirmed', term: vr.view, applied: vr.emitted, ...read });
}
