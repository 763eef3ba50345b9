/** The state of a CASPaxos node, and the few rules that its roles share. */

import type { ClientResponse } from '../../../packages/core/kv/command.ts';
import type {
  NodeId,
  RandomSource,
  RequestId,
  Timing,
} from '../../../src/builtin/consensus/algorithm.ts';
import type { InternalLimits } from '../../../src/builtin/consensus/limits.ts';
import type { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import type { Ballot } from '../../../src/builtin/consensus/paxos/ballot.ts';
import type { Acceptor } from '../../../src/builtin/consensus/single-decree/acceptor.ts';
import type { Accepted, CasPaxosMessage, CasPaxosRecord } from './messages.ts';
import type { CasPaxosOptions } from './options.ts';
import type { RegisterRequest, RegisterState } from './register.ts';
import type { CasPaxosTrace } from './trace.ts';

/** A pending client request. */
export interface PendingRequest {
  readonly request: RequestId;
  readonly body: RegisterRequest;
  /** Part of a change that was proposed before, and may have been chosen. */
  readonly isAgain?: true;
}

/**
 * The result of phase 1: the quorum that promised the ballot, and the highest-ballot state that it
 * reported.
 */
export interface Promised {
  readonly ballot: Ballot;
  readonly quorum: readonly NodeId[];
  readonly newest: Accepted | undefined;
  /**
   * The write with this node's own promise. Accepts wait for it, or a restart could reuse the
   * ballot.
   */
  readonly ownSequence: number;
}

/**
 * The state of a register's proposer. The local acceptor counts towards a quorum once its write is
 * durable.
 */
export type Proposer =
  | { readonly kind: 'idle' }
  | {
      readonly kind: 'preparing';
      readonly ballot: Ballot;
      /** The number of requests queued when phase 1 began. */
      readonly waiting: number;
      readonly isRead: boolean;
      readonly promises: Map<NodeId, Accepted | undefined>;
      readonly ownSequence: number;
      readonly ownAccepted: Accepted | undefined;
      sentMs: number;
    }
  | {
      readonly kind: 'proposing';
      readonly ballot: Ballot;
      readonly next: Ballot | undefined;
      readonly state: RegisterState;
      /** The requests in this change, and their responses if it is chosen. */
      readonly asked: readonly PendingRequest[];
      readonly responses: readonly ClientResponse[];
      readonly accepted: Set<NodeId>;
      readonly ownSequence: number;
      readonly afterDurable: number;
      sentMs: number;
    }
  /** Preempted. A random backoff avoids livelock between duelling proposers. */
  | { readonly kind: 'backingOff'; readonly untilMs: number };

export interface Register {
  readonly key: string;
  readonly acceptor: Acceptor<RegisterState>;
  proposer: Proposer;
  /** The promise piggybacked on the last accept, which lets the next change skip phase 1. */
  promised: Promised | undefined;
  /** Requests that have not been proposed yet. */
  waiting: readonly PendingRequest[];
  /** The highest round seen anywhere. */
  highestRound: number;
  /** The backoff exponent: preemptions minus completed changes. */
  overtaken: number;
  /**
   * Another proposer is between its two phases. Retrying before this time would only preempt it.
   */
  takenUntilMs: number;
  /** The newest state that this node knows to be chosen. */
  chosen: RegisterState | undefined;
}

export interface CasPaxos {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly quorum: number;
  readonly timing: Timing;
  readonly limits: InternalLimits;
  readonly options: CasPaxosOptions;
  /** The maximum number of cached responses per register. */
  readonly answersMax: number;
  readonly random: RandomSource;
  readonly out: Outbox<CasPaxosMessage, CasPaxosRecord, never>;
  readonly trace: ((event: CasPaxosTrace) => void) | undefined;
  readonly registers: Map<string, Register>;
  /** Registers whose proposers are not idle. Only these need ticks. */
  readonly active: Set<Register>;
  /** Client responses produced in this step. */
  replies: { readonly request: RequestId; readonly response: ClientResponse }[];
  durableSequence: number;
  nowMs: number;
}

export function broadcast(node: CasPaxos, message: CasPaxosMessage, afterDurable: number): void {
  for (const peer of node.peers) node.out.send(peer, message, afterDurable);
}

/** Sets the proposer's state and keeps `active` up to date. */
export function become(node: CasPaxos, register: Register, proposer: Proposer): void {
  register.proposer = proposer;
  if (proposer.kind === 'idle') node.active.delete(register);
  else node.active.add(register);
}
