/** Sequence Paxos, the follower's side. */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { isFar } from './catch-up.ts';
import { acknowledgeDurable, claimOf, saysMore, sendAccepted, sendPromise } from './claims.ts';
import { decide, type OmniPaxos, promise, writeLog } from './core.ts';
import type { MessageOf } from './messages.ts';

/** Promises a higher ballot, and repeats the promise for a retransmitted prepare. */
export function onPrepare<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  message: MessageOf<'prepare', C>,
): void {
  const { ballot } = message;
  if (ballot < omni.promised) return;
  if (ballot > omni.promised) {
    promise(omni, ballot, from);
    omni.trace?.({ ev: 'becomeFollower', term: ballot, leader: from });
  }
  // A delayed duplicate: this log is already synchronized with the leader.
  if (omni.acceptedIn === ballot) return;
  const { log } = omni;
  const claim = claimOf(omni);
  if (!saysMore(claim, message) || isFar(omni, message.decided)) sendPromise(omni, from);
  else {
    const after = message.decided;
    const tail = { after, entries: log.from(after + 1, log.lastIndex) };
    const reply = { kind: 'promise', ballot, ...claim, tail } as const;
    omni.out.send(from, reply, omni.out.lastSequence);
  }
}

/**
 * Must be atomic. A partial log with the new ballot would count as most up to date, yet lack
 * entries that older ballots decided.
 */
export function onAcceptSync<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  message: MessageOf<'acceptSync', C>,
): void {
  omni.leader = from;
  if (omni.acceptedIn !== message.ballot) {
    if (message.after > omni.log.lastIndex) return;
    writeLog(omni, message.ballot, message);
    omni.trace?.({ ev: 'synchronised', term: message.ballot, lastIndex: omni.log.lastIndex });
  }
  learnDecided(omni, message);
  sendAccepted(omni, from);
}

export function onAccept<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  message: MessageOf<'accept', C>,
): void {
  omni.leader = from;
  // Wait for `acceptSync`, which the leader retransmits.
  if (omni.acceptedIn !== message.ballot) return;
  const { log } = omni;
  const { after, entries, ballot, round } = message;
  const isGap = after > log.lastIndex;
  // The log is append-only within a ballot, so existing entries match the leader's.
  const fresh = isGap ? [] : entries.slice(log.lastIndex - after);
  if (fresh.length > 0) writeLog(omni, ballot, { after: log.lastIndex, entries: fresh });
  learnDecided(omni, message);
  if (entries.length > 0 && !isGap) sendAccepted(omni, from, { round, isGap });
  else acknowledgeDurable(omni, from, { round, isGap });
}

const learnDecided = <C>(
  omni: OmniPaxos<C>,
  { decided }: MessageOf<'accept' | 'acceptSync', C>,
): void => decide(omni, Math.min(decided, omni.log.lastIndex));
