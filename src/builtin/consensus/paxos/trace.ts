/** The trace events of Multi-Paxos. */

import type { NodeId } from '../algorithm.ts';
import type { Ballot } from './ballot.ts';

/** `CommonTrace` has the events that all algorithms share. */
export type PaxosTrace =
  /**
   * The first event of an incarnation: the recovered ballot, and the pvalues from `slotOut`, the
   * first undecided slot.
   */
  | {
      readonly ev: 'acceptorRecovered';
      readonly term: number;
      readonly ballot: Ballot;
      readonly slotOut: number;
      /**
       * The delay in slots before a chosen configuration takes effect.
       */
      readonly window?: number;
      readonly slots: readonly number[];
      readonly ballots: readonly Ballot[];
      readonly hashes: readonly number[];
    }
  /**
   * Phase 1a, for the pvalues from `fromSlot` on. Like phases 1b and 2b, it is sent once write
   * `afterDurable` is durable.
   */
  | {
      readonly ev: 'promiseAsked';
      readonly term: number;
      readonly ballot: Ballot;
      readonly to: NodeId;
      readonly fromSlot: number;
      readonly afterDurable: number;
    }
  /** Phase 1b, with the pvalues from `gcSlot` on. */
  | {
      readonly ev: 'promiseSent';
      readonly term: number;
      readonly ballot: Ballot;
      readonly to: NodeId;
      readonly gcSlot: number;
      readonly slots: readonly number[];
      readonly ballots: readonly Ballot[];
      readonly hashes: readonly number[];
      readonly afterDurable: number;
    }
  /** A heartbeat requests a lease for this round. */
  | { readonly ev: 'leaseAsked'; readonly term: number; readonly round: number }
  /** For one election timeout, this acceptor promises no ballot to a node other than `to`. */
  | {
      readonly ev: 'leaseGranted';
      readonly term: number;
      readonly to: NodeId;
      readonly round: number;
    }
  /** The acceptor withheld a promise because of a lease. */
  | { readonly ev: 'promiseKeptBack'; readonly term: number; readonly candidate: NodeId }
  /** Leadership transfer: `to` may start phase 1 despite this leader's lease. */
  | { readonly ev: 'handOverSent'; readonly term: number; readonly to: NodeId }
  /** Phase 2b. */
  | {
      readonly ev: 'acceptanceSent';
      readonly term: number;
      readonly ballot: Ballot;
      readonly to: NodeId;
      readonly slots: readonly number[];
      readonly afterDurable: number;
    }
  | {
      readonly ev: 'promised';
      readonly term: number;
      readonly ballot: Ballot;
      readonly gcSlot: number;
    }
  /**
   * Phase 1 succeeded: `quorum` promised exactly this ballot. The slots from `fromSlot` to
   * `lastSlot` are proposed again.
   */
  | {
      readonly ev: 'adopted';
      readonly term: number;
      readonly ballot: Ballot;
      readonly quorum: readonly NodeId[];
      readonly fromSlot: number;
      readonly lastSlot: number;
    }
  /**
   * The leader counted further promises for the slots from `fromSlot` on, from new or slow
   * acceptors.
   */
  | {
      readonly ev: 'extended';
      readonly term: number;
      readonly ballot: Ballot;
      readonly quorum: readonly NodeId[];
      readonly fromSlot: number;
      readonly lastSlot: number;
    }
  /**
   * The acceptors of this node's undecided slots: `members`, and `next` from slot `from` on if a
   * reconfiguration is pending.
   */
  | {
      readonly ev: 'governing';
      readonly term: number;
      readonly from: number;
      readonly members: readonly NodeId[];
      readonly next?: readonly NodeId[];
    }
  | {
      readonly ev: 'preempted';
      readonly term: number;
      readonly ballot: Ballot;
      readonly by: Ballot;
    }
  /** The leader spawned a commander for this slot (phase 2a). */
  | {
      readonly ev: 'proposed';
      readonly term: number;
      readonly ballot: Ballot;
      readonly slot: number;
      readonly hash: number;
      /** For a reconfiguration: the new acceptors. */
      readonly members?: readonly NodeId[];
    }
  | {
      readonly ev: 'accepted';
      readonly term: number;
      readonly ballot: Ballot;
      readonly slots: readonly number[];
      readonly hashes: readonly number[];
    }
  /** The leader counted a quorum of distinct acceptors in this ballot. */
  | {
      readonly ev: 'chosen';
      readonly term: number;
      readonly ballot: Ballot;
      readonly slot: number;
      readonly quorum: readonly NodeId[];
    }
  /** The acceptor rejected a pre-vote. */
  | { readonly ev: 'canvassRefused'; readonly term: number; readonly candidate: NodeId }
  /** The read query was retransmitted to the acceptors that have not responded. */
  | { readonly ev: 'roundRepeated'; readonly term: number; readonly round: number }
  | { readonly ev: 'holeFilled'; readonly term: number; readonly slot: number }
  | {
      readonly ev: 'caughtUp';
      readonly term: number;
      readonly fromSlot: number;
      readonly count: number;
    };
