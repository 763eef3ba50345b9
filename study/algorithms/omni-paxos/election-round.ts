/** The state of one heartbeat round of ballot leader election. */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type { MessageOf } from './messages.ts';

type HeartbeatReply = Omit<MessageOf<'heartbeatReply', unknown>, 'kind' | 'round'>;

export interface Election {
  round: number;
  /** The promised ballot when the round began. */
  followed: number;
  /** This node's candidate ballot, or 0 for none. */
  ballot: number;
  /** The number of nodes that replied in the last round, including this one. */
  heard: number;
  /** The promised ballot if its leader is unreachable, otherwise 0. */
  lost: number;
  /** The replies of this round. */
  readonly answers: Map<NodeId, HeartbeatReply>;
  endsMs: number;
  nextAskMs: number;
}

/** Starts without a ballot, so that a restarted leader is not mistaken for the current one. */
export const beginElection = (nowMs: number): Election => ({
  round: 0,
  followed: 0,
  ballot: 0,
  heard: Number.POSITIVE_INFINITY,
  lost: 0,
  answers: new Map(),
  endsMs: nowMs,
  nextAskMs: nowMs,
});
