/**
 * Leadership transfer. A leader need not have the latest log, so the target does not have to catch
 * up first.
 *
 * 1. The leader rejects new commands, and sends `takeOver` once its log is decided.
 * 2. The target, if quorum-connected, starts a higher ballot.
 * 3. The old leader confirms the transfer once it follows the target, or aborts it after one
 *    election timeout.
 */

import type { NodeId, RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import { nextBallot } from './ballot.ts';
import type { Leader, OmniPaxos } from './core.ts';
import { lead } from './leader.ts';
import { stopSignOf } from './membership.ts';

export function handOver<C>(omni: OmniPaxos<C>, request: RequestId, to: NodeId | undefined): void {
  const { role, out, self, peers, nowMs, config } = omni;
  if (role.kind !== 'leader' || role.start === undefined || !role.isHeard) {
    return out.put({ kind: 'reject', request, reason: 'not-leader' });
  }
  const isBusy = [role.change, role.handOver, omni.handedOver, stopSignOf(omni)].some(
    (one) => one !== undefined,
  );
  if (isBusy) {
    return out.put({ kind: 'reject', request, reason: 'change-under-way' });
  }
  const next = to ?? mostUpToDate(role);
  if (next === self) return out.put({ kind: 'transferred', request });
  if (next === undefined || !peers.includes(next)) {
    return out.put({ kind: 'reject', request, reason: 'unsupported' });
  }
  const deadlineMs = nowMs + config.timing.electionTimeoutMs;
  role.handOver = { request, to: next, deadlineMs, isTold: false };
  omni.trace?.({ ev: 'transferStarted', term: omni.promised, to: next });
}

const mostUpToDate = <C>({ followers }: Leader<C>): NodeId | undefined =>
  followers.toSorted((a, b) => (b.length ?? 0) - (a.length ?? 0) || b.contactMs - a.contactMs)[0]
    ?.node;

/** Advances a pending transfer. Called at the end of every step. */
export function proceedWithHandOver<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  const { handOver: asked } = leader;
  if (asked === undefined) return;
  const { request, to, deadlineMs, isTold } = asked;
  const { promised: ballot, decided, log, out, trace } = omni;
  if (omni.nowMs >= deadlineMs) {
    leader.handOver = undefined;
    trace?.({ ev: 'transferEnded', term: ballot, to });
    out.put({ kind: 'reject', request, reason: 'transfer-timeout' });
  } else if (!isTold && decided === log.lastIndex) {
    asked.isTold = true;
    trace?.({ ev: 'takeOverSent', term: ballot, to });
    out.send(to, { kind: 'takeOver', ballot }, 0);
  }
}

/** Only a quorum-connected node can take over. */
export function onTakeOver<C>(omni: OmniPaxos<C>): void {
  const { role, election, promised, self, membership, sizes } = omni;
  if (role.kind === 'leader' || election.heard < sizes.elect) return;
  election.ballot = nextBallot(promised, self, membership.members);
  lead(omni, election.ballot);
}

/**
 * After stepping down, confirms the transfer once this node follows the target, or times it out.
 */
export function concludeHandOver<C>(omni: OmniPaxos<C>): void {
  const { handedOver, leader, acceptedIn, promised, nowMs, out } = omni;
  if (handedOver === undefined) return;
  const { request, to, deadlineMs } = handedOver;
  const isFollowing = leader === to && acceptedIn === promised;
  if (!isFollowing && nowMs < deadlineMs) return;
  omni.handedOver = undefined;
  if (isFollowing) out.put({ kind: 'transferred', request });
  else out.put({ kind: 'reject', request, reason: 'transfer-timeout' });
}
