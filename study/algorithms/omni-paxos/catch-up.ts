/**
 * Catch-up for a lagging node. As in the paper, phase 1 and `acceptSync` carry the suffix after the
 * decided index. A long decided prefix is sent beforehand in batches, or as a snapshot if it was
 * compacted. Decided entries are identical on all nodes, so they can be written regardless of the
 * log's accepted ballot.
 *
 *     promise: decided up to 10  ------->   leader, decided up to 9 000
 *                                <-------   learned: 11 to 266, of 9 000
 *     learn: decided up to 266   ------->
 *                                <-------   ... until the rest fits in one batch
 *     promise: decided up to 8 990  ---->   acceptSync
 *
 * A lagging new leader catches up in the same way from the follower with the most up-to-date log.
 */

import { broken } from '../../../packages/core/invariant.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { defaultKeptEntries } from '../../../src/builtin/consensus/limits.ts';
import type {
  ChunkPosition,
  ChunkRequest,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import { configurationOf, ownerOf } from './ballot.ts';
import { sendAccepted, sendPrepare, sendPromise } from './claims.ts';
import { decide, followerNamed, type Leader, type OmniPaxos, stepDown, writeLog } from './core.ts';
import { askToLearn, isLearning } from './learning.ts';
import { adoptConfiguration } from './membership.ts';
import type { MessageOf, OmniPaxosRecord, Snapshot } from './messages.ts';
import { migrate, needsMigration, proceed } from './migration.ts';

/** Whether a peer with this decided index lacks more than one batch, or needs compacted entries. */
export const isFar = <C>({ log, config, decided }: OmniPaxos<C>, peerDecided: number): boolean =>
  peerDecided < Math.max(log.offset, decided - config.limits.maxBatchEntries);

/** Sends the next batch of decided entries, or the next snapshot chunk if they were compacted. */
export function sendDecided<C>(
  omni: OmniPaxos<C>,
  to: NodeId,
  peerDecided: number,
  wanted?: ChunkPosition,
): void {
  const { promised: ballot, log, decided, config } = omni;
  if (peerDecided < log.offset) {
    sendChunk(omni, to, { known: peerDecided, wanted });
    return;
  }
  const count = Math.max(0, Math.min(config.limits.maxBatchEntries, decided - peerDecided));
  const entries = log.from(peerDecided + 1, count);
  omni.out.send(to, { kind: 'learned', ballot, decided, after: peerDecided, entries }, 0);
}

function sendChunk<C>(omni: OmniPaxos<C>, to: NodeId, request: ChunkRequest): void {
  const { nowMs, promised: ballot, decided } = omni;
  const value = omni.snapshot ?? broken('decided entries are gone without a snapshot');
  const chunk = omni.sendings.answer(to, request, { index: value.index, value }, nowMs);
  if (chunk !== undefined) omni.out.send(to, { kind: 'snapshot', ballot, decided, chunk }, 0);
}

export function onLearn<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  { decided, after = decided, chunk }: MessageOf<'learn', C>,
): void {
  const { role } = omni;
  const follower = role.kind === 'leader' ? followerNamed(role, from) : undefined;
  if (role.kind === 'leader') noteNewcomer(omni, role, from, decided);
  if (follower?.promise !== undefined) {
    // Unlike a promise, `learn` may report an index that is not durable, so `acceptSync` must never
    // start from it.
    if (isFar(omni, decided)) follower.promise = { ...follower.promise, decided };
    follower.retriedMs = omni.nowMs;
  }
  sendDecided(omni, from, after, chunk);
}

function noteNewcomer<C>(
  { nowMs }: OmniPaxos<C>,
  { change }: Leader<C>,
  from: NodeId,
  decided: number,
): void {
  const newcomer = change?.newcomers.find(({ node }) => node === from);
  if (newcomer === undefined) return;
  newcomer.decided = decided;
  newcomer.contactMs = nowMs;
}

/** Catches up from a node of a configuration that this node has not joined yet. */
export function learnFrom<C>(omni: OmniPaxos<C>, from: NodeId): void {
  if (isLearning(omni)) return;
  if (omni.migration !== undefined && omni.teacher === from) {
    proceed(omni, omni.migration, from);
    if (isLearning(omni)) return;
  }
  omni.teacher = from;
  omni.migration = undefined;
  askToLearn(omni, from);
}

/** Steps down if the ballot belongs to a later configuration. */
function stepDownIfSuperseded<C>(omni: OmniPaxos<C>, ballot: number): void {
  if (configurationOf(ballot) <= omni.membership.number) return;
  stepDown(omni);
  omni.election.ballot = 0;
}

/**
 * A leader in phase 2 already has all decided entries. Other nodes use one source at a time,
 * because chunks of different snapshots cannot be combined.
 */
const shouldIgnore = <C>(omni: OmniPaxos<C>, from: NodeId): boolean =>
  (omni.role.kind === 'leader' && omni.role.start !== undefined) ||
  (isLearning(omni) && omni.source !== from);

export function onLearned<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  message: MessageOf<'learned', C>,
): void {
  const { after, entries, decided } = message;
  const isNext = after === omni.decided;
  if (omni.teacher === from) stepDownIfSuperseded(omni, message.ballot);
  // Ignore duplicates, or each would start another stream of requests.
  if (shouldIgnore(omni, from) || (!isNext && isLearning(omni))) return;
  if (isNext) {
    const isPresent = omni.log.countPresent(after, entries) === entries.length;
    if (!isPresent) writeLog(omni, omni.acceptedIn, message);
    decide(omni, after + entries.length);
  }
  continueCatchUp(omni, from, decided, entries.length);
}

export function onSnapshot<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  { chunk, decided, ballot }: MessageOf<'snapshot', C>,
): void {
  if (omni.teacher === from) stepDownIfSuperseded(omni, ballot);
  if (omni.migration !== undefined) {
    // The source has compacted the requested segment, so restart from its snapshot.
    omni.migration = undefined;
    askToLearn(omni, from);
    return;
  }
  const before = omni.gatherer.wantedOf(from);
  const isOld =
    chunk.index <= omni.decided ||
    (before?.index === chunk.index && before.number !== chunk.number);
  if (shouldIgnore(omni, from) || (isOld && isLearning(omni))) return;
  if (chunk.index > omni.decided) {
    const gathered = omni.gatherer.take(from, chunk);
    if ('wanted' in gathered) {
      askToLearn(omni, from);
      return;
    }
    install(omni, gathered.value as Snapshot);
  }
  continueCatchUp(omni, from, decided, omni.config.limits.maxBatchEntries);
}

/**
 * Requests the next batch, or resumes phase 1 or 2 once caught up. `batchSize` is the source's
 * batch size, or 0 if nothing arrived.
 */
function continueCatchUp<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  peerDecided: number,
  batchSize: number,
): void {
  const { role, promised, config, membership } = omni;
  if (omni.teacher === from) {
    // The final request reports to the source that this node has caught up.
    if (batchSize > 0 && needsMigration(omni, peerDecided - omni.decided))
      return migrate(omni, peerDecided, batchSize);
    if (batchSize > 0) return askToLearn(omni, from);
    omni.teacher = undefined;
    omni.learningMs = Number.NEGATIVE_INFINITY;
    return;
  }
  // A stale response to a request that this node sent as leader before a restart.
  if (role.kind === 'follower' && ownerOf(promised, membership.members) !== from) return;
  omni.learningMs = omni.nowMs;
  const { maxBatchEntries } = config.limits;
  // Phase 1 or 2 carries the rest, but at most one of the peer's batches.
  const syncLimit = batchSize > 0 ? Math.min(batchSize, maxBatchEntries) : maxBatchEntries;
  if (omni.decided < peerDecided - syncLimit) askToLearn(omni, from);
  else if (role.kind === 'leader') sendPrepare(omni, from);
  else if (omni.acceptedIn === omni.promised) sendAccepted(omni, from);
  else sendPromise(omni, from);
}

/** Compacts the log with a snapshot of the state machine at `index`. */
export function compact<C>(omni: OmniPaxos<C>, index: number, state: unknown): void {
  const { log, membership } = omni;
  if (index > omni.emitted) broken(`a snapshot of ${index}, which is not applied`);
  // A snapshot cannot precede the last stop-sign, because earlier configurations are not retained.
  if (index <= (omni.snapshot?.index ?? 0) || index < membership.since) return;
  const term = log.termAt(index) ?? broken(`no entry at ${index} for a snapshot`);
  omni.gatherer.discardThrough(index);
  omni.snapshot = { index, term, state, ...(membership.number > 0 && { membership }) };
  omni.out.supersede('compacted', compactedRecords(omni, omni.snapshot));
  log.forget(index - (omni.config.limits.keptEntries ?? defaultKeptEntries));
  omni.sendings.forgetSilent(omni.nowMs);
}

/** The contents of the WAL after compaction. */
function compactedRecords<C>(
  omni: OmniPaxos<C>,
  snapshot: Snapshot,
): readonly OmniPaxosRecord<C>[] {
  const { promised, acceptedIn, decided, log } = omni;
  const { index: after } = snapshot;
  const entries = log.from(after + 1, log.lastIndex);
  return [
    { kind: 'promise', ballot: promised },
    { kind: 'snapshot', ...snapshot },
    { kind: 'accept', ballot: acceptedIn, decided, after, entries },
  ];
}

function install<C>(omni: OmniPaxos<C>, snapshot: Snapshot): void {
  const { log, out, promised } = omni;
  const { index, term, state } = snapshot;
  if (log.termAt(index) === term) {
    // The log matches the snapshot, and the next leader may need its suffix, so only advance the
    // decided index.
    decide(omni, index);
    return;
  }
  const removed = Math.max(0, log.lastIndex - omni.decided);
  omni.trace?.({ ev: 'snapshotInstalled', term: promised, index, lastTerm: term, removed });
  omni.snapshot = snapshot;
  const { membership } = snapshot;
  if (membership !== undefined && membership.number > omni.membership.number) {
    stepDown(omni);
    adoptConfiguration(omni, membership);
  }
  log.restart(snapshot, out.nextSequence());
  omni.decided = index;
  omni.emitted = index;
  omni.ballotSequence = out.supersede('installed', compactedRecords(omni, snapshot));
  out.put({ kind: 'restore', index, term, state });
}
