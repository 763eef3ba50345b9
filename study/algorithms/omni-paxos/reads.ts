/**
 * Linearizable reads without a write. The leader serves a read locally once a quorum has confirmed
 * its ballot after the read arrived. No higher ballot can have decided anything by then.
 *
 *     client      leader            followers
 *     read ------> readIndex = max(decided index, log length after phase 1)
 *                  round 7 ------->
 *                         <-------- accepted, same ballot
 *                  applied >= readIndex
 *          <------ response
 */

import type { RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import type { Leader, OmniPaxos, PendingRead } from './core.ts';
import { startRound } from './leader.ts';

export function onRead<C>(omni: OmniPaxos<C>, request: RequestId): void {
  const { role } = omni;
  if (role.kind !== 'leader' || role.start === undefined) {
    omni.out.put({ kind: 'reject', request, reason: 'not-leader' });
    return;
  }
  if (omni.options.reads === 'local-leader') {
    confirm(omni, { request, readIndex: omni.emitted, round: 0 });
    return;
  }
  if (!role.isHeard) {
    omni.out.put({ kind: 'reject', request, reason: 'not-leader' });
    return;
  }
  if (role.reads.length >= omni.config.limits.maxPendingReads) {
    omni.out.put({ kind: 'reject', request, reason: 'overloaded' });
    return;
  }
  // Earlier leaders may have decided any entry adopted in phase 1.
  const readIndex = Math.max(omni.decided, role.start);
  const round = role.round + 1;
  role.reads.push({ request, readIndex, round });
  omni.trace?.({ ev: 'readRequested', term: omni.promised, request, readIndex, round });
  startRoundForReads(omni, role);
}

/** Keeps at most one read round in flight. Reads that arrive meanwhile share the next one. */
function startRoundForReads<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  const isWanted = (leader.reads.at(-1)?.round ?? 0) > leader.round;
  if (isWanted && isConfirmed(omni, leader, leader.round)) startRound(omni, leader);
}

/** Whether a quorum, including this node, acknowledged this round or a later one. */
function isConfirmed<C>(
  { sizes }: OmniPaxos<C>,
  { followers, round: newest }: Leader<C>,
  round: number,
): boolean {
  if (newest < round) return false;
  let acks = 1;
  for (const { ackedRound } of followers) if (ackedRound >= round) acks += 1;
  return acks >= sizes.commit;
}

/**
 * Releases the confirmed reads whose read index has been applied. Called at the end of every step.
 */
export function releaseReads<C>(omni: OmniPaxos<C>): void {
  const { role } = omni;
  if (role.kind !== 'leader' || role.reads.length === 0) return;
  for (let read = role.reads[0]; read !== undefined; read = role.reads[0]) {
    if (read.readIndex > omni.emitted || !isConfirmed(omni, role, read.round)) break;
    role.reads.shift();
    confirm(omni, read);
  }
  startRoundForReads(omni, role);
}

function confirm<C>(omni: OmniPaxos<C>, read: PendingRead): void {
  omni.out.put({ kind: 'readReady', request: read.request });
  omni.trace?.({ ev: 'readConfirmed', term: omni.promised, applied: omni.emitted, ...read });
}
