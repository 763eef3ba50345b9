/**
 * Sequence Paxos, the leader's side.
 *
 *     phase 1   prepare ------>   a quorum promises the ballot and reports its logs
 *               <----- promise    adopt the longest log of the highest accepted ballot,
 *                                 which holds every decided entry
 *     phase 2   acceptSync --->   each follower atomically adopts the leader's log
 *               accept ------->   client commands, in order
 *               <---- accepted    decided once durable on a quorum
 *
 * A leader need not have the latest log. If it lags far behind, it first fetches the decided
 * entries (`catch-up`).
 */

import type { NodeId, RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import { Backlog } from '../../../src/builtin/consensus/backlog.ts';
import { isFar, sendDecided } from './catch-up.ts';
import { claimOf, saysMore, sendPrepare } from './claims.ts';
import {
  abandonRequests,
  type Change,
  decide,
  type Follower,
  type Leader,
  type OmniPaxos,
  promise,
  retryMs,
  writeLog,
} from './core.ts';
import { askToLearn, isLearning } from './learning.ts';
import { stopSignOf } from './membership.ts';
import type { Entry, MessageOf, Tail } from './messages.ts';

/**
 * Starts phase 1 in this node's ballot. `change` is a reconfiguration carried over from the
 * previous configuration.
 */
export function lead<C>(omni: OmniPaxos<C>, ballot: number, change?: Change): void {
  promise(omni, ballot, omni.self);
  const role: Leader<C> = {
    kind: 'leader',
    followers: omni.peers.map((node) => ({
      node,
      promise: undefined,
      length: undefined,
      next: 0,
      contactMs: omni.nowMs,
      retriedMs: omni.nowMs,
      resentAfter: undefined,
      ackedRound: 0,
    })),
    start: undefined,
    isHeard: true,
    pending: new Map(),
    backlog: new Backlog(omni.config.internalLimits),
    reads: [],
    round: 0,
    nextRoundMs: omni.nowMs + omni.config.timing.heartbeatMs,
    change,
    handOver: undefined,
  };
  omni.role = role;
  omni.trace?.({ ev: 'becomeCandidate', term: ballot });
  for (const { node } of role.followers) sendPrepare(omni, node);
}

export function onPromise<C>(
  omni: OmniPaxos<C>,
  leader: Leader<C>,
  follower: Follower<C>,
  message: MessageOf<'promise', C>,
): void {
  // A stale promise: the follower is already synchronized.
  if (follower.length !== undefined) return;
  follower.promise = message;
  if (leader.start === undefined) prepared(omni, leader);
  else synchronise(omni, follower);
}

/** Starts phase 2 once a quorum has promised and its most up-to-date log has arrived. */
export function prepared<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  if (leader.start !== undefined || omni.durableSequence < omni.ballotSequence) return;
  const promisers = leader.followers.filter(({ promise: promised }) => promised !== undefined);
  if (promisers.length + 1 < omni.sizes.elect) return;
  const quorum = [omni.self, ...promisers.map(({ node }) => node)];
  let best = claimOf(omni);
  let holder: Follower<C> | undefined;
  for (const follower of promisers) {
    if (follower.promise === undefined || !saysMore(follower.promise, best)) continue;
    best = follower.promise;
    holder = follower;
  }
  if (holder === undefined) {
    begin(omni, leader, quorum, { after: omni.log.lastIndex, entries: [] });
  } else if (holder.promise?.tail !== undefined) {
    begin(omni, leader, quorum, holder.promise.tail);
  } else if (omni.nowMs - holder.contactMs >= omni.config.timing.electionTimeoutMs) {
    // The follower went silent during catch-up. Drop its promise: any other quorum will do, and it
    // gets a new prepare.
    holder.promise = undefined;
  } else if (!isLearning(omni)) askToLearn(omni, holder.node);
}

function begin<C>(
  omni: OmniPaxos<C>,
  leader: Leader<C>,
  quorum: readonly NodeId[],
  tail: Tail<C>,
): void {
  const { promised: ballot, log, decided } = omni;
  omni.trace?.({ ev: 'prepared', term: ballot, quorum });
  writeLog(omni, ballot, tail);
  leader.start = log.lastIndex;
  const { lastIndex, lastTerm } = log;
  omni.trace?.({ ev: 'becomeLeader', term: ballot, lastIndex, lastTerm, commit: decided });
  for (const follower of leader.followers) {
    if (follower.promise !== undefined) synchronise(omni, follower);
  }
}

/**
 * Sends `acceptSync`. It must cover the whole log adopted in phase 1, because any of that may be
 * decided.
 */
function synchronise<C>(omni: OmniPaxos<C>, follower: Follower<C>): void {
  if (follower.promise === undefined) return;
  // Its entries mattered only in phase 1, and would stay in memory for the whole ballot.
  const { tail: _, ...claim } = follower.promise;
  follower.promise = claim;
  const { log, promised: ballot, decided } = omni;
  const after = follower.promise.decided;
  follower.retriedMs = omni.nowMs;
  if (isFar(omni, after)) {
    sendDecided(omni, follower.node, after);
    return;
  }
  const entries = log.from(after + 1, log.lastIndex);
  omni.out.send(follower.node, { kind: 'acceptSync', ballot, decided, after, entries }, 0);
}

/** Append a client's command. More than the limit is refused, not queued. */
export function propose<C>(omni: OmniPaxos<C>, request: RequestId, command: C): void {
  const { role, log } = omni;
  const isReady = role.kind === 'leader' && role.start !== undefined && role.isHeard;
  if (!isReady || role.handOver !== undefined || stopSignOf(omni) !== undefined) {
    omni.out.put({ kind: 'reject', request, reason: 'not-leader' });
    return;
  }
  const isTooLong = log.lastIndex - omni.decided >= omni.config.limits.maxUncommitted;
  if (isTooLong || role.backlog.isFull(log, omni.decided)) {
    omni.out.put({ kind: 'reject', request, reason: 'overloaded' });
    return;
  }
  append(omni, role, { term: omni.promised, command });
  role.pending.set(log.lastIndex, request);
}

/** Nothing may follow a stop-sign. */
export function append<C>(omni: OmniPaxos<C>, leader: Leader<C>, entry: Entry<C>): void {
  writeLog(omni, omni.promised, { after: omni.log.lastIndex, entries: [entry] });
  for (const follower of leader.followers) replicate(omni, follower);
}

/** Replicates in parallel with the leader's own disk write. */
function replicate<C>(omni: OmniPaxos<C>, follower: Follower<C>): void {
  const { log, config } = omni;
  const { maxBatchEntries, maxInflight } = config.limits;
  if (follower.length === undefined) return;
  if (follower.next <= log.offset) {
    // The follower needs entries that have been compacted.
    if (isOverdue(omni, follower)) sendDecided(omni, follower.node, follower.length);
    return;
  }
  const end = Math.min(log.lastIndex, follower.length + maxInflight * maxBatchEntries);
  while (follower.next <= end) {
    const entries = log.from(follower.next, maxBatchEntries);
    sendAccept(omni, follower, entries);
    follower.next += entries.length;
  }
}

function sendAccept<C>(
  omni: OmniPaxos<C>,
  follower: Follower<C>,
  entries: Tail<C>['entries'],
): void {
  const { promised: ballot, decided, role } = omni;
  const round = role.kind === 'leader' ? role.round : 0;
  const after = follower.next - 1;
  omni.out.send(follower.node, { kind: 'accept', ballot, decided, round, after, entries }, 0);
}

/** Whether a retransmission is due. If so, restarts its timer. */
function isOverdue<C>(omni: OmniPaxos<C>, follower: Follower<C>): boolean {
  if (omni.nowMs - follower.retriedMs < retryMs(omni)) return false;
  follower.retriedMs = omni.nowMs;
  return true;
}

export function onAccepted<C>(
  omni: OmniPaxos<C>,
  leader: Leader<C>,
  follower: Follower<C>,
  { length, round, isGap }: MessageOf<'accepted', C>,
): void {
  const before = follower.length ?? 0;
  follower.length = Math.max(before, length);
  follower.ackedRound = Math.max(follower.ackedRound, round);
  if (isGap && (follower.resentAfter !== follower.length || isOverdue(omni, follower))) {
    // Every message after a lost one reports the gap, but one retransmission is enough.
    follower.resentAfter = follower.length;
    follower.next = follower.length + 1;
  }
  follower.next = Math.max(follower.next, follower.length + 1);
  if (follower.length > before) {
    const { node: peer, length: match, next } = follower;
    omni.trace?.({ ev: 'matchAdvanced', term: omni.promised, peer, match, next });
    decideByMajority(omni, leader);
  }
  replicate(omni, follower);
}

/**
 * Decides the prefix that a quorum has durably accepted in this ballot. The leader counts like any
 * follower.
 */
export function decideByMajority<C>(omni: OmniPaxos<C>, { start, followers }: Leader<C>): void {
  if (start === undefined) return;
  // Entries persisted in an older ballot count only once this ballot is durable.
  const own = omni.durableSequence >= omni.ballotSequence ? omni.log.durableIndex : 0;
  const lengths = [own, ...followers.map(({ length }) => length ?? 0)].sort((a, b) => b - a);
  const index = lengths[omni.sizes.commit - 1] ?? 0;
  if (index <= omni.decided) return;
  const matches = Object.fromEntries(followers.map(({ node, length }) => [node, length ?? 0]));
  decide(omni, index, { [omni.self]: own, ...matches });
}

/** Checks the quorum and starts a round at every heartbeat interval. */
export function tickLeader<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  if (omni.nowMs < leader.nextRoundMs) return;
  checkQuorum(omni, leader);
  prepared(omni, leader);
  startRound(omni, leader);
}

/**
 * Without a quorum nothing can be decided, so fail pending requests and let clients retry
 * elsewhere.
 */
function checkQuorum<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  const sinceMs = omni.nowMs - omni.config.timing.electionTimeoutMs;
  const heard = leader.followers.filter(({ contactMs }) => contactMs > sinceMs).length;
  const isHeard = heard + 1 >= omni.sizes.commit;
  if (isHeard === leader.isHeard) return;
  leader.isHeard = isHeard;
  omni.trace?.({ ev: 'leadHeard', term: omni.promised, isHeard });
  if (!isHeard) abandonRequests(omni, leader);
}

/** Sends heartbeats and retransmissions. Their acknowledgements also confirm reads. */
export function startRound<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  leader.round += 1;
  leader.nextRoundMs = omni.nowMs + omni.config.timing.heartbeatMs;
  if (leader.start !== undefined) {
    omni.trace?.({ ev: 'roundStarted', term: omni.promised, round: leader.round });
  }
  for (const follower of leader.followers) {
    if (follower.promise === undefined) sendPrepare(omni, follower.node);
    else if (follower.length !== undefined) sendAccept(omni, follower, []);
    else if (leader.start !== undefined && isOverdue(omni, follower)) synchronise(omni, follower);
  }
  for (const { node } of leader.change?.newcomers ?? []) sendPrepare(omni, node);
}
