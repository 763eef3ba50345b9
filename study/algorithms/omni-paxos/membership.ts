/**
 * Configurations. A stop-sign is the last entry of its configuration, and names the members of the
 * next. Once it is decided, they continue the log with ballots above all earlier ones.
 *
 *     configuration 0, of A, B, C     x=1   y=2   stop: A, B, D
 *     configuration 1, of A, B, D                                 z=3   ...
 *
 * That is safe because logs only grow within a ballot: a log that holds the stop-sign holds all
 * that was decided before it, and a ballot that lacks it cannot decide anything in its place.
 */

import { sizesOf } from '../../../packages/core/quorum.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { wantedSizes } from '../../../src/builtin/consensus/flexible-quorums.ts';
import { configurationOf, groundOf } from './ballot.ts';
import type { OmniPaxos } from './core.ts';
import { beginElection } from './election-round.ts';
import type { OmniPaxosMessage } from './messages.ts';

export interface Membership {
  /** The configuration number, starting at 0. */
  readonly number: number;
  /** The index of the stop-sign that started this configuration, or 0 for the initial one. */
  readonly since: number;
  readonly members: readonly NodeId[];
}

/** The sender's configuration number. */
export const numberOfMembers = (message: OmniPaxosMessage<unknown>): number =>
  message.kind === 'heartbeat' || message.kind === 'heartbeatReply'
    ? (message.configuration ?? 0)
    : configurationOf(message.ballot);

export const isMember = <C>({ membership, self }: OmniPaxos<C>): boolean =>
  membership.members.includes(self);

/** The next members, if the log ends with a pending stop-sign. */
export function stopSignOf<C>({ log, membership }: OmniPaxos<C>): readonly NodeId[] | undefined {
  const { lastIndex, offset } = log;
  if (lastIndex <= Math.max(membership.since, offset)) return undefined;
  return log.at(lastIndex).configuration?.members;
}

/** Switches to this configuration. The caller must persist it in the same step. */
export function adoptConfiguration<C>(omni: OmniPaxos<C>, membership: Membership): void {
  const { number, since, members } = membership;
  omni.membership = membership;
  omni.peers = members.filter((node) => node !== omni.self);
  omni.sizes = sizesOf(members.length, wantedSizes(omni.options.quorums));
  omni.promised = groundOf(number);
  omni.acceptedIn = omni.promised;
  omni.leader = undefined;
  omni.migration = undefined;
  omni.election = beginElection(omni.nowMs);
  omni.trace?.({ ev: 'configured', term: omni.promised, index: since, members });
}
