/** The state of a replica, and the transitions that its roles share. */

import { broken } from '../../../packages/core/invariant.ts';
import type {
  AlgorithmConfig,
  NodeId,
  RequestId,
} from '../../../src/builtin/consensus/algorithm.ts';
import type { Backlog } from '../../../src/builtin/consensus/backlog.ts';
import { hashDecided } from '../../../src/builtin/consensus/hash.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import type { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import type { RaftLog } from '../../../src/builtin/consensus/raft/log.ts';
import type {
  OutgoingSnapshots,
  SnapshotReceiver,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import type {
  Entry,
  LogEnd,
  MessageOf,
  Snapshot,
  Tail,
  ViewstampedMessage,
  ViewstampedRecord,
} from './messages.ts';
import type { ViewstampedOptions } from './options.ts';

/** The primary's replication progress for one backup. */
export interface Backup {
  readonly node: NodeId;
  /** The highest op-number that it has acknowledged in this view. */
  op: number;
  /** The next operation to send. */
  next: number;
  /** The time of its last message in this view. */
  heardMs: number;
  /** The latest confirmation round that it acknowledged. */
  round: number;
}

export interface PendingRead {
  readonly request: RequestId;
  /** Everything acknowledged before the read was invoked is at or before this op-number. */
  readonly readIndex: number;
  /** The first confirmation round that begins after the read was invoked. */
  readonly round: number;
}

export interface Primary {
  readonly kind: 'primary';
  readonly backups: readonly Backup[];
  /**
   * The op-number at the start of the view, which covers everything that earlier views may have
   * committed.
   */
  readonly start: number;
  /** By op-number. */
  readonly pending: Map<number, RequestId>;
  readonly backlog: Backlog;
  /** In order of arrival, hence of round and of op-number. */
  readonly reads: PendingRead[];
  round: number;
  nextRoundMs: number;
}

/** The view is entered, but this replica does not have its log yet. */
export interface ViewChange<Command> {
  readonly kind: 'view-change';
  /** The senders of `startViewChange`, with their commit-numbers. */
  readonly wanted: Map<NodeId, number>;
  /** On the new primary: the `doViewChange` messages received. */
  readonly told: Map<NodeId, MessageOf<'doViewChange', Command>>;
  /** The time of the next retransmission. */
  nextMs: number;
}

export interface Viewstamped<Command> {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly config: AlgorithmConfig;
  readonly options: ViewstampedOptions;
  readonly log: RaftLog<Command>;
  readonly out: Outbox<ViewstampedMessage<Command>, ViewstampedRecord<Command>, Command>;
  readonly trace: TraceSink;
  nowMs: number;
  view: number;
  /** The last view in which the status was normal. Equals `view` during normal operation. */
  lastNormal: number;
  /** The writes that made `view` and `lastNormal` durable. */
  viewSequence: number;
  normalSequence: number;
  durableSequence: number;
  commit: number;
  /** The last op-number delivered to the state machine by a commit effect or snapshot. */
  emitted: number;
  status: { readonly kind: 'backup' } | Primary | ViewChange<Command>;
  /**
   * The time of the primary's last message or, in a view change, of reaching a `startViewChange`
   * majority.
   */
  heardMs: number;
  /** Consecutive failed view changes. */
  failures: number;
  snapshot: Snapshot | undefined;
  readonly gatherer: SnapshotReceiver;
  readonly sendings: OutgoingSnapshots;
  /** The last `getState` request. */
  asked: { readonly view: number; readonly op: number; readonly atMs: number };
}

/** Primaries rotate round-robin, starting with the first member in view 1. View 0 has none. */
export const primaryOf = (view: number, members: readonly NodeId[]): NodeId =>
  members[(view - 1) % members.length] ?? broken(`nobody leads view ${view}`);

/** The retransmission timeout. */
export const retryMs = <C>({ config }: Viewstamped<C>): number =>
  config.timing.electionTimeoutMs / 2;

/** Whether this log matches the sender's up to the start of its suffix. */
export const reaches = <C>(
  { log, commit }: Viewstamped<C>,
  { after, afterView }: LogEnd<C>,
): boolean => after <= commit || log.termAt(after) === afterView;

/**
 * The log suffix after `op`, with at most one batch of the operations committed up to `known`. The
 * receiver gets earlier ones by state transfer.
 */
export function logEnd<C>(
  { log, commit, config }: Viewstamped<C>,
  op: number,
  known = commit,
): LogEnd<C> {
  const after = Math.max(op, known - config.limits.maxBatchEntries, log.offset);
  const afterView = log.termAt(after) ?? broken(`no operation at ${after}`);
  return { after, afterView, entries: log.from(after + 1, log.lastIndex) };
}

/**
 * Replaces the log after `tail.after` and records `view` as the last normal view. Entries that
 * already match are not rewritten.
 */
export function writeLog<C>(vr: Viewstamped<C>, view: number, tail: Tail<C>): void {
  const { log, out, commit } = vr;
  // Never truncate the committed prefix, which may extend beyond a delayed message.
  const after = Math.max(tail.after, commit);
  const entries = tail.entries.slice(after - tail.after);
  const keep = after + log.countPresent(after, entries);
  const fresh = entries.slice(keep - after);
  const removed = log.lastIndex - keep;
  if (removed > 0) {
    const cut = { term: vr.view, index: keep + 1, count: removed, commit } as const;
    vr.trace?.({ ev: 'conflictTruncated', ...cut });
  }
  const sequence = out.persist({ kind: 'log', view, commit, after: keep, entries: fresh });
  log.replaceFrom(keep + 1, fresh, sequence);
  if (view !== vr.lastNormal) vr.normalSequence = sequence;
  vr.lastNormal = view;
  if (fresh.length > 0) traceAppend(vr, keep, fresh);
}

function traceAppend<C>(vr: Viewstamped<C>, after: number, entries: readonly Entry<C>[]): void {
  vr.trace?.({
    ev: 'append',
    term: vr.view,
    role: vr.status.kind === 'primary' ? 'leader' : 'follower',
    index: after + 1,
    count: entries.length,
    terms: entries.map(({ term }) => term),
    hashes: entries.map(({ command }) => hashDecided(command)),
    prevTerm: vr.log.termAt(after) ?? 0,
  });
}

/** Advances the commit-number to `op`, if that is higher. */
export function commitUpTo<C>(
  vr: Viewstamped<C>,
  op: number,
  matches?: Readonly<Record<NodeId, number>>,
): void {
  const { lastIndex } = vr.log;
  if (op <= vr.commit) return;
  if (op > lastIndex) broken(`${op} is committed, but the log ends at ${lastIndex}`);
  vr.commit = op;
  const role = matches === undefined ? 'follower' : 'leader';
  const event = { ev: 'commit', term: vr.view, index: op, lastIndex, role } as const;
  vr.trace?.(matches === undefined ? event : { ...event, matches });
}

/** Emits commit effects in order, a bounded number per step. */
export function emitCommitted<C>(vr: Viewstamped<C>): void {
  const { status, log, out } = vr;
  const { maxCommitsPerStep } = internalLimitsOf(vr.config);
  const end = Math.min(vr.commit, vr.emitted + maxCommitsPerStep);
  while (vr.emitted < end) {
    vr.emitted += 1;
    const index = vr.emitted;
    const { term, command } = log.at(index);
    const request = status.kind === 'primary' ? status.pending.get(index) : undefined;
    if (request === undefined) out.put({ kind: 'commit', index, term, command });
    else {
      out.put({ kind: 'commit', index, term, command, request });
      if (status.kind === 'primary') status.pending.delete(index);
    }
  }
}
