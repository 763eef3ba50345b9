/** The state of an Omni-Paxos node, and the transitions that its roles share. */

import { broken } from '../../../packages/core/invariant.ts';
import type { QuorumSizes } from '../../../packages/core/quorum.ts';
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
import type { Election } from './election-round.ts';
import type { Membership } from './membership.ts';
import type {
  Entry,
  LogClaim,
  OmniPaxosMessage,
  OmniPaxosRecord,
  Snapshot,
  Tail,
} from './messages.ts';
import type { Migration } from './migration.ts';
import type { OmniPaxosOptions } from './options.ts';

/** The leader's replication progress for one follower. */
export interface Follower<Command> {
  readonly node: NodeId;
  /** Its promise for our ballot, if received. */
  promise: (LogClaim & { readonly tail?: Tail<Command> }) | undefined;
  /**
   * The log length that it has durably accepted in our ballot. Undefined until it is synchronized.
   */
  length: number | undefined;
  /** The next index to send. */
  next: number;
  /** The time of its last response. */
  contactMs: number;
  /** The time of the last retransmission. */
  retriedMs: number;
  /** The index after which entries were last retransmitted. */
  resentAfter: number | undefined;
  /** The latest confirmation round that it acknowledged. */
  ackedRound: number;
}

export interface PendingRead {
  readonly request: RequestId;
  /** Everything acknowledged before the read was invoked is at or before this index. */
  readonly readIndex: number;
  /** The first confirmation round that begins after the read was invoked. */
  readonly round: number;
}

/** A node that is catching up to become a member. */
export interface JoiningNode {
  readonly node: NodeId;
  /** Its decided index. */
  decided: number;
  /** The time of its last `learn` request. */
  contactMs: number;
}

export interface Change {
  readonly request: RequestId;
  readonly members: readonly NodeId[];
  /** The index that new members must reach before the stop-sign is proposed. */
  readonly neededIndex: number;
  readonly newcomers: readonly JoiningNode[];
}

/** A pending leadership transfer. */
export interface HandOver {
  readonly request: RequestId;
  readonly to: NodeId;
  readonly deadlineMs: number;
  /** `takeOver` has been sent. */
  isTold: boolean;
}

export interface StopSign {
  readonly index: number;
  /** The ballot in which it was proposed first. */
  readonly term: number;
  readonly members: readonly NodeId[];
}

export interface Leader<Command> {
  readonly kind: 'leader';
  readonly followers: readonly Follower<Command>[];
  /**
   * The log length when phase 2 began, which covers everything that lower ballots may have decided.
   * Undefined in phase 1.
   */
  start: number | undefined;
  /**
   * A quorum responded within the last election timeout. While this is false, the leader keeps its
   * ballot but rejects requests.
   */
  isHeard: boolean;
  /** By index. */
  readonly pending: Map<number, RequestId>;
  readonly backlog: Backlog;
  /** In order of arrival, hence of round and of index. */
  readonly reads: PendingRead[];
  round: number;
  nextRoundMs: number;
  change: Change | undefined;
  handOver: HandOver | undefined;
}

export interface OmniPaxos<Command> {
  readonly self: NodeId;
  membership: Membership;
  /** The other members. */
  peers: readonly NodeId[];
  sizes: QuorumSizes;
  readonly config: AlgorithmConfig;
  readonly options: OmniPaxosOptions;
  election: Election;
  readonly log: RaftLog<Command>;
  readonly out: Outbox<OmniPaxosMessage<Command>, OmniPaxosRecord<Command>, Command>;
  readonly trace: TraceSink;
  nowMs: number;
  /** Messages with a lower ballot are ignored. */
  promised: number;
  /**
   * The ballot in which the log was last accepted. Equals `promised` once synchronized with the
   * leader.
   */
  acceptedIn: number;
  /** The write that made `promised`, or `acceptedIn`, durable. */
  ballotSequence: number;
  durableSequence: number;
  decided: number;
  /** The last index delivered to the state machine by a commit effect or snapshot. */
  emitted: number;
  role: { readonly kind: 'follower' } | Leader<Command>;
  /** The leader of the promised ballot, if known. */
  leader: NodeId | undefined;
  snapshot: Snapshot | undefined;
  readonly gatherer: SnapshotReceiver;
  readonly sendings: OutgoingSnapshots;
  /** The time of the last catch-up request or response. */
  learningMs: number;
  /** The target of the last catch-up request. */
  source: NodeId | undefined;
  /** The catch-up source in a configuration that this node has not joined yet. */
  teacher: NodeId | undefined;
  /** The leadership transfer that was pending when this node stepped down. */
  handedOver: HandOver | undefined;
  /** The parallel log migration in progress. */
  migration: Migration<Command> | undefined;
}

export const followerNamed = <C>(leader: Leader<C>, node: NodeId): Follower<C> | undefined =>
  leader.followers.find((follower) => follower.node === node);

/** The retransmission timeout. */
export const retryMs = <C>({ config }: OmniPaxos<C>): number => config.timing.electionTimeoutMs / 2;

/** Persists a promise to ignore lower ballots, stepping down if leader. */
export function promise<C>(omni: OmniPaxos<C>, ballot: number, leader: NodeId): void {
  if (ballot <= omni.promised) broken(`promise of ${ballot} after one of ${omni.promised}`);
  stepDown(omni);
  omni.promised = ballot;
  omni.leader = leader;
  omni.ballotSequence = omni.out.persist({ kind: 'promise', ballot });
}

/** Proposals may still be decided by the next leader; reads had no effect. */
export function abandonRequests<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  const { pending, reads, change } = leader;
  for (const request of pending.values()) {
    omni.out.put({ kind: 'reject', request, reason: 'lost-leadership' });
  }
  for (const { request } of reads) {
    omni.out.put({ kind: 'reject', request, reason: 'read-abandoned' });
  }
  if (change !== undefined) {
    omni.out.put({ kind: 'reject', request: change.request, reason: 'lost-leadership' });
  }
  leader.change = undefined;
  pending.clear();
  reads.length = 0;
}

export function stepDown<C>(omni: OmniPaxos<C>): void {
  const { role } = omni;
  if (role.kind !== 'leader') return;
  if (role.start !== undefined) {
    omni.trace?.({ ev: 'stepDown', term: omni.promised, reason: 'higher-term' });
  }
  abandonRequests(omni, role);
  // Keep an earlier transfer: this node may have briefly regained leadership since.
  omni.handedOver ??= role.handOver;
  omni.role = { kind: 'follower' };
}

/**
 * Replaces the log after `tail.after` and accepts it in `ballot`. Entries that already match are
 * not rewritten.
 */
export function writeLog<C>(omni: OmniPaxos<C>, ballot: number, tail: Tail<C>): void {
  const { log, out, decided } = omni;
  // Never truncate the decided prefix, which may extend beyond a delayed message.
  const after = Math.max(tail.after, decided);
  const entries = tail.entries.slice(after - tail.after);
  const keep = after + log.countPresent(after, entries);
  const fresh = entries.slice(keep - after);
  const removed = log.lastIndex - keep;
  if (removed > 0) {
    omni.trace?.({
      ev: 'conflictTruncated',
      term: omni.promised,
      index: keep + 1,
      count: removed,
      commit: decided,
    });
  }
  const sequence = out.persist({ kind: 'accept', ballot, decided, after: keep, entries: fresh });
  log.replaceFrom(keep + 1, fresh, sequence);
  if (ballot !== omni.acceptedIn) omni.ballotSequence = sequence;
  omni.acceptedIn = ballot;
  if (fresh.length > 0) traceAppend(omni, keep, fresh);
}

function traceAppend<C>(omni: OmniPaxos<C>, after: number, entries: readonly Entry<C>[]): void {
  const { role, trace, log, promised } = omni;
  trace?.({
    ev: 'append',
    term: promised,
    role: role.kind === 'leader' && role.start !== undefined ? 'leader' : 'follower',
    index: after + 1,
    count: entries.length,
    terms: entries.map(({ term }) => term),
    hashes: entries.map(({ command, configuration }) => hashDecided(command, configuration)),
    prevTerm: log.termAt(after) ?? 0,
  });
  entries.forEach(({ configuration }, at) => {
    if (configuration === undefined) return;
    const { members } = configuration;
    trace?.({ ev: 'stopSign', term: promised, index: after + 1 + at, members });
  });
}

/** Everything up to `index` is decided. A smaller index than before changes nothing. */
export function decide<C>(
  omni: OmniPaxos<C>,
  index: number,
  matches?: Readonly<Record<NodeId, number>>,
): void {
  const { lastIndex } = omni.log;
  if (index <= omni.decided) return;
  if (index > lastIndex) broken(`${index} is decided, but the log ends at ${lastIndex}`);
  omni.decided = index;
  const role = matches === undefined ? 'follower' : 'leader';
  const event = { ev: 'commit', term: omni.promised, index, lastIndex, role } as const;
  omni.trace?.(matches === undefined ? event : { ...event, matches });
}

/**
 * Emits commit effects in order, a bounded number per step. Stops at a new stop-sign and returns
 * it.
 */
export function emitDecided<C>(omni: OmniPaxos<C>): StopSign | undefined {
  const { role, log, out } = omni;
  const { maxCommitsPerStep } = internalLimitsOf(omni.config);
  const end = Math.min(omni.decided, omni.emitted + maxCommitsPerStep);
  while (omni.emitted < end) {
    omni.emitted += 1;
    const index = omni.emitted;
    const { term, command, configuration } = log.at(index);
    if (configuration !== undefined) {
      out.put({ kind: 'commit', index, term, command: undefined, configuration });
      // Old stop-signs are replayed after a restart, and must not take effect again.
      if (index > omni.membership.since) return { index, term, members: configuration.members };
      continue;
    }
    const request = role.kind === 'leader' ? role.pending.get(index) : undefined;
    if (request === undefined) out.put({ kind: 'commit', index, term, command });
    else {
      out.put({ kind: 'commit', index, term, command, request });
      if (role.kind === 'leader') role.pending.delete(index);
    }
  }
  return undefined;
}
