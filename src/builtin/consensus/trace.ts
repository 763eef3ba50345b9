/**
 * The trace events of the algorithms, discriminated by `ev`. They suffice to check the consensus
 * invariants from a trace alone, without trusting any node. The driver adds node, incarnation and
 * time.
 *
 * Indices are log positions or slots, from 1. Terms are Raft's terms, ballots (in Multi-Paxos,
 * their rounds) or views. Hashes are `hashJson` of the command. A node emits `persist` before any
 * event that reports that write as durable.
 */

import type { CasPaxosTrace } from 'dissent-study/algorithms/caspaxos/trace';
import type { DiskPaxosTrace } from 'dissent-study/algorithms/disk-paxos/trace';
import type { OmniPaxosTrace } from 'dissent-study/algorithms/omni-paxos/trace';
import type { PbftTrace } from 'dissent-study/algorithms/pbft/trace';
import type { ViewstampedTrace } from 'dissent-study/algorithms/viewstamped/trace';
import type { NodeId, RequestId } from './algorithm.ts';
import type { PaxosTrace } from './paxos/trace.ts';
import type { RaftTrace } from './raft/trace.ts';
import type { DecreeTrace } from './single-decree/trace.ts';

/** Emitted by every algorithm. */
export type CommonTrace =
  | { readonly ev: 'becomeFollower'; readonly term: number; readonly leader: NodeId | null }
  /** Starts a pre-vote. */
  | { readonly ev: 'becomePreCandidate'; readonly term: number }
  /** `members` and `next` are the candidate's configuration, if the membership has ever changed. */
  | {
      readonly ev: 'becomeCandidate';
      readonly term: number;
      readonly members?: readonly NodeId[];
      readonly next?: readonly NodeId[];
    }
  /**
   * `lastIndex` and `lastTerm` describe the log before this term's first entry. Leader Completeness
   * is checked on it.
   */
  | {
      readonly ev: 'becomeLeader';
      readonly term: number;
      readonly lastIndex: number;
      readonly lastTerm: number;
      readonly commit: number;
    }
  | {
      readonly ev: 'stepDown';
      readonly term: number;
      readonly reason: 'higher-term' | 'check-quorum' | 'removed';
    }
  /**
   * A write was issued; derived from the records themselves. `term`, `vote` (in Paxos, together the
   * promised ballot) and `lastIndex` are the persistent state once this and all earlier writes are
   * durable. `slots` are accepted in this write (Paxos).
   */
  | {
      readonly ev: 'persist';
      readonly sequence: number;
      readonly term: number;
      readonly vote: NodeId | null;
      readonly lastIndex: number;
      readonly records: number;
      readonly slots?: readonly number[];
    }
  /** All writes up to `sequence` are durable, and thus the log up to `durableIndex`. */
  | {
      readonly ev: 'durable';
      readonly term: number;
      readonly sequence: number;
      readonly durableIndex: number;
    }
  /**
   * `matches`: on the leader, the durable index that it counted for each member, including itself.
   */
  | {
      readonly ev: 'commit';
      readonly term: number;
      readonly index: number;
      readonly lastIndex: number;
      readonly role: 'leader' | 'follower';
      readonly matches?: Readonly<Record<NodeId, number>>;
    }
  /** The leader received a read, which must see everything up to `readIndex`. */
  | {
      readonly ev: 'readRequested';
      readonly term: number;
      readonly request: RequestId;
      readonly readIndex: number;
      readonly round: number;
    }
  /** The leader started a round to confirm its leadership. */
  | { readonly ev: 'roundStarted'; readonly term: number; readonly round: number }
  /**
   * This node acknowledged a confirmation round of `to`. `accepted` is the highest slot that it
   * ever accepted (Paxos).
   */
  | {
      readonly ev: 'roundAnswered';
      readonly term: number;
      readonly to: NodeId;
      readonly round: number;
      readonly accepted?: number;
    }
  /**
   * A quorum acknowledged a round that started after the read. Round 0 means that the read was not
   * confirmed at all.
   */
  | {
      readonly ev: 'readConfirmed';
      readonly term: number;
      readonly request: RequestId;
      readonly readIndex: number;
      readonly applied: number;
      readonly round: number;
    }
  /** The leader served a read locally. Its lease has `leftMs` left on its clock. */
  | {
      readonly ev: 'leaseRead';
      readonly term: number;
      readonly request: RequestId;
      readonly readIndex: number;
      readonly applied: number;
      readonly leftMs: number;
    };

/** Emitted by the replica around the algorithm. */
export type ReplicaTrace =
  /**
   * The node behaved in a Byzantine way, so its later events are not trusted. `to` is the receiver,
   * if there was only one.
   */
  | { readonly ev: 'lied'; readonly lie: string; readonly to?: NodeId }
  /**
   * `chain` hashes all commands and results so far, and is equal on all nodes that applied `index`.
   * If `repeated`, the command is a duplicate and `result` is the hash of the cached response.
   * `outcome` is `ok`, an error code or `no-op`.
   */
  | {
      readonly ev: 'apply';
      readonly index: number;
      readonly term: number;
      readonly hash: number;
      readonly chain: number;
      readonly result: number;
      readonly outcome: string;
      readonly repeated: boolean;
      readonly session?: number;
      readonly sequence?: number;
    }
  /**
   * The node took a snapshot at `index`. `state` is the hash of the state machine with its
   * sessions.
   */
  | { readonly ev: 'compacted'; readonly index: number; readonly state: number }
  /**
   * The state machine was restored to `index`. `state` is as in `compacted`, and `chain` as in
   * `apply`.
   */
  | {
      readonly ev: 'restored';
      readonly index: number;
      readonly chain: number;
      readonly state: number;
    }
  /** The command at `index` is a duplicate and got its cached result. */
  | {
      readonly ev: 'dedupeHit';
      readonly index: number;
      readonly session: number;
      readonly sequence: number;
    }
  /** A follower requested a read index for this read and its batch. */
  | { readonly ev: 'indexAsked'; readonly request: RequestId; readonly reads: number }
  /** A follower served the batch from its local state, which must have applied at least `index`. */
  | {
      readonly ev: 'followerRead';
      readonly request: RequestId;
      readonly reads: number;
      readonly index: number;
      readonly applied: number;
    }
  /** A response to a client of this node, or to a peer that forwarded the request. */
  | {
      readonly ev: 'replied';
      readonly request: RequestId;
      readonly applied: number;
      readonly outcome: string;
      /** The response goes to a forwarding node. */
      readonly forwarded: boolean;
      /**
       * The forwarding node, its incarnation, and whether it addressed this incarnation, so that no
       * earlier one can have the request.
       */
      readonly handed?: { readonly by: NodeId; readonly in: number; readonly first: boolean };
      /** The hash of the whole response. */
      readonly result: number;
      readonly session?: number;
      readonly sequence?: number;
    };

/** An algorithm with its own events adds its type here. */
export type ConsensusTrace =
  | CommonTrace
  | ReplicaTrace
  | CasPaxosTrace
  | DecreeTrace
  | DiskPaxosTrace
  | OmniPaxosTrace
  | PaxosTrace
  | PbftTrace
  | RaftTrace
  | ViewstampedTrace;

/** Undefined if tracing is off, so that `trace?.({...})` does not even build the event. */
export type TraceSink = ((event: ConsensusTrace) => void) | undefined;
