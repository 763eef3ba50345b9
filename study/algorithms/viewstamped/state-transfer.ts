/**
 * State transfer. A lagging replica keeps its log and its last normal view until it has the new
 * log, so that it reports them correctly if a view change intervenes.
 *
 *                          <-------  prepare from a later view, or after a gap
 *     getState after 10    ------->
 *                          <-------  newState: 11 to 266 of 9 000 committed, or a snapshot chunk
 *     getState after 266   ------->
 *                          <-------  ... until the rest fits in one batch
 *                          <-------  startView: at least the rest of the view's initial log
 *
 * In the paper, the replica first truncates its log to its commit-number. That can leave a
 * committed operation on a minority and lose it, as `stateTransfer: published` demonstrates.
 * Committed operations are identical on all replicas, so any replica may serve them in any status,
 * also to the next primary.
 */

import { broken } from '../../../packages/core/invariant.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { defaultKeptEntries } from '../../../src/builtin/consensus/limits.ts';
import type { ChunkRequest } from '../../../src/builtin/consensus/snapshot-transfer.ts';
import { commitUpTo, retryMs, type Viewstamped, writeLog } from './core.ts';
import type { MessageOf, Snapshot, ViewstampedRecord } from './messages.ts';
import { backupNamed, committedBefore, sendStartView } from './primary.ts';

/** The op-number up to which this log is known to match the view's. */
const certainOp = <C>({ lastNormal, view, log, commit }: Viewstamped<C>): number =>
  lastNormal === view ? log.lastIndex : commit;

const isInFlight = <C>(vr: Viewstamped<C>): boolean => vr.nowMs - vr.asked.atMs < retryMs(vr);

/** Skips duplicate requests, because every message reveals the gap until it is filled. */
export function askForState<C>(vr: Viewstamped<C>, from: NodeId): void {
  const isAsked = vr.asked.view === vr.view && vr.asked.op === certainOp(vr);
  if (!isAsked || !isInFlight(vr)) sendGetState(vr, from);
}

function sendGetState<C>(vr: Viewstamped<C>, from: NodeId): void {
  const { view, nowMs, commit } = vr;
  const op = certainOp(vr);
  vr.asked = { view, op, atMs: nowMs };
  const chunk = vr.gatherer.wantedOf(from);
  // The operations that the snapshot covers may have arrived by another route meanwhile.
  const isNeeded = chunk !== undefined && chunk.index > commit;
  const request = { kind: 'getState', view, op } as const;
  vr.out.send(from, isNeeded ? { ...request, chunk } : request, vr.viewSequence);
}

export function onGetState<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  { op, chunk }: MessageOf<'getState', C>,
): void {
  const { status, log, config } = vr;
  const backup = status.kind === 'primary' ? backupNamed(status, from) : undefined;
  if (op < log.offset) sendChunk(vr, from, { known: op, wanted: chunk });
  else if (
    status.kind !== 'primary' ||
    backup === undefined ||
    op < committedBefore(vr, status) - config.limits.maxBatchEntries
  ) {
    sendCommitted(vr, from, op);
  } else sendStartView(vr, status, backup, op);
}

function sendCommitted<C>(vr: Viewstamped<C>, to: NodeId, after: number): void {
  const { view, log, commit, config } = vr;
  const count = Math.max(0, Math.min(config.limits.maxBatchEntries, commit - after));
  const entries = log.from(after + 1, count);
  vr.out.send(to, { kind: 'newState', view, commit, after, entries }, vr.viewSequence);
}

function sendChunk<C>(vr: Viewstamped<C>, to: NodeId, request: ChunkRequest): void {
  const { nowMs, view, commit } = vr;
  const value = vr.snapshot ?? broken('committed operations are gone without a snapshot');
  const chunk = vr.sendings.answer(to, request, { index: value.index, value }, nowMs);
  if (chunk === undefined) return;
  vr.out.send(to, { kind: 'snapshot', view, commit, chunk }, vr.viewSequence);
}

export function onNewState<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  message: MessageOf<'newState', C>,
): void {
  vr.heardMs = vr.nowMs;
  const { after, entries } = message;
  // Ignore duplicates, or each would start another stream of requests.
  if (vr.status.kind === 'primary' || after !== certainOp(vr)) return;
  const isPresent = vr.log.countPresent(after, entries) === entries.length;
  if (!isPresent) writeLog(vr, vr.lastNormal, message);
  commitUpTo(vr, after + entries.length);
  if (entries.length > 0) askForState(vr, from);
}

export function onSnapshot<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  { chunk }: MessageOf<'snapshot', C>,
): void {
  vr.heardMs = vr.nowMs;
  const before = vr.gatherer.wantedOf(from);
  const isOld =
    chunk.index <= vr.commit || (before?.index === chunk.index && before.number !== chunk.number);
  if (vr.status.kind === 'primary' || (isOld && isInFlight(vr))) return;
  if (chunk.index > vr.commit) {
    const gathered = vr.gatherer.take(from, chunk);
    if ('value' in gathered) install(vr, gathered.value as Snapshot);
  }
  sendGetState(vr, from);
}

/** Compacts the log with a snapshot of the state machine at `index`. */
export function compact<C>(vr: Viewstamped<C>, index: number, state: unknown): void {
  const { log } = vr;
  if (index > vr.emitted) broken(`a snapshot of ${index}, which is not applied`);
  if (index <= (vr.snapshot?.index ?? 0)) return;
  const term = log.termAt(index) ?? broken(`no operation at ${index} for a snapshot`);
  vr.gatherer.discardThrough(index);
  vr.snapshot = { index, term, state };
  vr.out.supersede('compacted', generation(vr, vr.snapshot));
  log.forget(index - (vr.config.limits.keptEntries ?? defaultKeptEntries));
  vr.sendings.forgetSilent(vr.nowMs);
}

/** The contents of the WAL after compaction. */
function generation<C>(
  { view, lastNormal, commit, log }: Viewstamped<C>,
  snapshot: Snapshot,
): readonly ViewstampedRecord<C>[] {
  const { index: after } = snapshot;
  const entries = log.from(after + 1, log.lastIndex);
  return [
    { kind: 'view', view },
    { kind: 'snapshot', ...snapshot },
    { kind: 'log', view: lastNormal, commit, after, entries },
  ];
}

function install<C>(vr: Viewstamped<C>, snapshot: Snapshot): void {
  const { log, out, view } = vr;
  const { index, term, state } = snapshot;
  if (log.termAt(index) === term) {
    // The log matches the snapshot, and the next primary may need its suffix, so only advance the
    // commit-number.
    commitUpTo(vr, index);
    return;
  }
  const removed = Math.max(0, log.lastIndex - vr.commit);
  vr.trace?.({ ev: 'snapshotInstalled', term: view, index, lastTerm: term, removed });
  vr.snapshot = snapshot;
  log.restart(snapshot, out.nextSequence());
  vr.commit = index;
  vr.emitted = index;
  // Not `viewSequence`: a large state takes long to write, and the view was entered before.
  vr.normalSequence = out.supersede('installed', generation(vr, snapshot));
  out.put({ kind: 'restore', index, term, state });
}
