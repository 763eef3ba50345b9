/** Log summaries (`LogClaim`), and the messages that report a node's log. */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type { OmniPaxos } from './core.ts';
import type { LogClaim, MessageOf } from './messages.ts';

export const claimOf = <C>({ acceptedIn, log, decided }: OmniPaxos<C>): LogClaim => ({
  acceptedIn,
  length: log.lastIndex,
  decided,
});

/** Whether log `a` is more up to date than `b`, and so may hold decided entries that `b` lacks. */
export const saysMore = (a: LogClaim, b: LogClaim): boolean =>
  a.acceptedIn > b.acceptedIn || (a.acceptedIn === b.acceptedIn && a.length > b.length);

/** A lagging leader also resends this after catching up, to get the follower's suffix. */
export function sendPrepare<C>(omni: OmniPaxos<C>, to: NodeId): void {
  const message = { kind: 'prepare', ballot: omni.promised, ...claimOf(omni) } as const;
  omni.out.send(to, message, omni.ballotSequence);
}

/** Sent once the promise and the log that it describes are durable. */
export function sendPromise<C>(omni: OmniPaxos<C>, to: NodeId): void {
  const message = { kind: 'promise', ballot: omni.promised, ...claimOf(omni) } as const;
  omni.out.send(to, message, omni.out.lastSequence);
}

/** Sent once the whole log is durable. */
export function sendAccepted<C>(
  omni: OmniPaxos<C>,
  to: NodeId,
  { round, isGap }: Pick<MessageOf<'accepted', C>, 'round' | 'isGap'> = { round: 0, isGap: false },
): void {
  const { promised: ballot, log, out } = omni;
  const length = log.lastIndex;
  out.send(to, { kind: 'accepted', ballot, length, round, isGap }, out.lastSequence);
}

/**
 * Acknowledges only the durable prefix, so that a slow disk delays neither heartbeat responses nor
 * reads.
 */
export function acknowledgeDurable<C>(
  { promised: ballot, log, out, ballotSequence }: OmniPaxos<C>,
  to: NodeId,
  { round, isGap }: Pick<MessageOf<'accepted', C>, 'round' | 'isGap'>,
): void {
  const length = log.durableIndex;
  out.send(to, { kind: 'accepted', ballot, length, round, isGap }, ballotSequence);
}
