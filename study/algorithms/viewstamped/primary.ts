/**
 * Normal operation, the primary's side. It assigns op-numbers, and commits an operation once it is
 * durable on a majority:
 *
 *     client      primary                 backups
 *     write ----> op-number 7
 *                 prepare 7 ------------>
 *                           <------------ prepareOk 7      once durable
 *          <----- committed, executed
 *                 commit 7 ------------->                  piggybacked, or sent when idle
 */

import { isMajority, majorityOf } from '../../../packages/core/quorum.ts';
import type { NodeId, RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import { Backlog } from '../../../src/builtin/consensus/backlog.ts';
import {
  type Backup,
  commitUpTo,
  logEnd,
  type Primary,
  type Viewstamped,
  writeLog,
} from './core.ts';
import type { MessageOf } from './messages.ts';

/**
 * Becomes primary after adopting the view's log. `op` is the lowest commit-number in the
 * `doViewChange` quorum.
 */
export function beginView<C>(vr: Viewstamped<C>, op: number): void {
  const { view, log, commit, nowMs } = vr;
  const { lastIndex, lastTerm } = log;
  const primary: Primary = {
    kind: 'primary',
    backups: vr.peers.map((node) => ({
      node,
      op: 0,
      next: lastIndex + 1,
      heardMs: nowMs,
      round: 0,
    })),
    start: lastIndex,
    pending: new Map(),
    backlog: new Backlog(vr.config.internalLimits),
    reads: [],
    round: 0,
    nextRoundMs: nowMs + vr.config.timing.heartbeatMs,
  };
  vr.status = primary;
  vr.failures = 0;
  vr.trace?.({ ev: 'becomeLeader', term: view, lastIndex, lastTerm, commit });
  for (const backup of primary.backups) sendStartView(vr, primary, backup, op);
}

/** The committed part of the view's initial log. A lagging backup first fetches it in batches. */
export const committedBefore = <C>({ commit }: Viewstamped<C>, { start }: Primary): number =>
  Math.min(commit, start);

/**
 * Only the view's initial log must arrive atomically. Later operations may not fit in one message,
 * and follow as prepares.
 */
export function sendStartView<C>(
  vr: Viewstamped<C>,
  primary: Primary,
  backup: Backup,
  op: number,
): void {
  const { view, commit, config } = vr;
  const end = logEnd(vr, op, committedBefore(vr, primary));
  const count = Math.max(primary.start - end.after, config.limits.maxBatchEntries);
  const entries = end.entries.slice(0, count);
  const message = { kind: 'startView', view, commit, ...end, entries } as const;
  vr.out.send(backup.node, message, vr.viewSequence);
  backup.next = Math.max(backup.op, end.after + entries.length) + 1;
  sendPrepares(vr, primary, backup);
}

/** Append a client's command. More than the limit is refused, not queued. */
export function propose<C>(vr: Viewstamped<C>, request: RequestId, command: C): void {
  const { status: primary, log, view } = vr;
  if (primary.kind !== 'primary') {
    vr.out.put({ kind: 'reject', request, reason: 'not-leader' });
    return;
  }
  const isTooLong = log.lastIndex - vr.commit >= vr.config.limits.maxUncommitted;
  if (isTooLong || primary.backlog.isFull(log, vr.commit)) {
    vr.out.put({ kind: 'reject', request, reason: 'overloaded' });
    return;
  }
  writeLog(vr, view, { after: log.lastIndex, entries: [{ term: view, command }] });
  primary.pending.set(log.lastIndex, request);
  for (const backup of primary.backups) sendPrepares(vr, primary, backup);
}

/** Replicates in parallel with the primary's own disk write. */
function sendPrepares<C>(vr: Viewstamped<C>, { start }: Primary, backup: Backup): void {
  const { log, view, commit, config } = vr;
  const { maxBatchEntries, maxInflight } = config.limits;
  const end = Math.min(log.lastIndex, Math.max(backup.op, start) + maxInflight * maxBatchEntries);
  while (backup.next <= end && backup.next > log.offset) {
    const after = backup.next - 1;
    const entries = log.from(backup.next, maxBatchEntries);
    vr.out.send(backup.node, { kind: 'prepare', view, commit, after, entries }, vr.viewSequence);
    backup.next += entries.length;
  }
}

export const backupNamed = (primary: Primary, node: NodeId): Backup | undefined =>
  primary.backups.find((backup) => backup.node === node);

export function onPrepareOk<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  { op, round }: MessageOf<'prepareOk', C>,
): void {
  const { status: primary } = vr;
  const backup = primary.kind === 'primary' ? backupNamed(primary, from) : undefined;
  if (primary.kind !== 'primary' || backup === undefined) return;
  backup.round = Math.max(backup.round, round);
  if (op > backup.op) {
    backup.op = op;
    backup.next = Math.max(backup.next, op + 1);
    const { node: peer, next } = backup;
    vr.trace?.({ ev: 'matchAdvanced', term: vr.view, peer, match: op, next });
    commitByMajority(vr, primary);
  }
  sendPrepares(vr, primary, backup);
}

/**
 * Commits the prefix that is durable on a majority in this view. The primary counts like any
 * backup.
 */
export function commitByMajority<C>(vr: Viewstamped<C>, { backups }: Primary): void {
  // Operations persisted in an older view count only once this normal view is durable.
  const own = vr.durableSequence >= vr.normalSequence ? vr.log.durableIndex : 0;
  const ops = [own, ...backups.map(({ op }) => op)].sort((a, b) => b - a);
  const op = ops[majorityOf(ops.length) - 1] ?? 0;
  if (op <= vr.commit) return;
  const matches = Object.fromEntries(backups.map((backup) => [backup.node, backup.op]));
  commitUpTo(vr, op, { [vr.self]: own, ...matches });
}

/**
 * Whether a majority responded within the last election timeout. Without one nothing can be
 * committed.
 */
export function hasActiveQuorum<C>(
  { nowMs, config }: Viewstamped<C>,
  { backups }: Primary,
): boolean {
  const sinceMs = nowMs - config.timing.electionTimeoutMs;
  const heard = backups.filter(({ heardMs }) => heardMs > sinceMs).length;
  return isMajority(heard + 1, backups.length + 1);
}

/** Sends heartbeats with the commit-number. Their acknowledgements confirm reads. */
export function startRound<C>(vr: Viewstamped<C>, primary: Primary): void {
  const { view, commit, log } = vr;
  primary.round += 1;
  primary.nextRoundMs = vr.nowMs + vr.config.timing.heartbeatMs;
  const { round } = primary;
  vr.trace?.({ ev: 'roundStarted', term: view, round });
  for (const { node, next } of primary.backups) {
    // If the backup needs compacted operations, advertise the end of the log to trigger a state
    // transfer.
    const op = next > log.offset ? next - 1 : log.lastIndex;
    vr.out.send(node, { kind: 'commit', view, commit, op, round }, vr.viewSequence);
  }
}

/** Proposals may still be committed in a later view; reads had no effect. */
export function stepDown<C>(vr: Viewstamped<C>, reason: 'higher-term' | 'check-quorum'): void {
  const { status: primary, out } = vr;
  if (primary.kind !== 'primary') return;
  vr.status = { kind: 'backup' };
  vr.trace?.({ ev: 'stepDown', term: vr.view, reason });
  for (const request of primary.pending.values()) {
    out.put({ kind: 'reject', request, reason: 'lost-leadership' });
  }
  for (const { request } of primary.reads) {
    out.put({ kind: 'reject', request, reason: 'read-abandoned' });
  }
}
