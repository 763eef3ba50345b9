/** The trace events of CASPaxos, used to explain decisions and check invariants. */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type { Ballot } from '../../../src/builtin/consensus/paxos/ballot.ts';

/** `term` is the round of the ballot. Hashes are those of whole states. */
export type CasPaxosTrace =
  /** The first event of every incarnation. */
  | { readonly ev: 'registersRecovered'; readonly registers: number }
  /** `accepted`: the ballot of the state that the promise reports. */
  | {
      readonly ev: 'registerPromised';
      readonly term: number;
      readonly key: string;
      readonly ballot: Ballot;
      readonly accepted: Ballot | null;
    }
  | {
      readonly ev: 'registerRefused';
      readonly term: number;
      readonly key: string;
      readonly ballot: Ballot;
      readonly promised: Ballot;
    }
  /**
   * Exactly this quorum promised. The new state was made from the one that was accepted in
   * `parent`, whose hash is `parentHash`.
   */
  | {
      readonly ev: 'registerProposed';
      readonly term: number;
      readonly key: string;
      readonly ballot: Ballot;
      readonly quorum: readonly NodeId[];
      readonly parent: Ballot | null;
      readonly parentHash: number;
      readonly hash: number;
      readonly version: number;
      /** The quorum had promised with its last acceptance: there was no phase 1. */
      readonly direct: boolean;
    }
  /** `next`: promised at the same time. */
  | {
      readonly ev: 'registerAccepted';
      readonly term: number;
      readonly key: string;
      readonly ballot: Ballot;
      readonly hash: number;
      readonly next: Ballot | null;
    }
  /** These acceptors accepted in this ballot. */
  | {
      readonly ev: 'registerChosen';
      readonly term: number;
      readonly key: string;
      readonly ballot: Ballot;
      readonly quorum: readonly NodeId[];
      readonly hash: number;
      readonly version: number;
    }
  /** The whole quorum reported the same state, so it is chosen and reads are served from it. */
  | {
      readonly ev: 'registerRead';
      readonly term: number;
      readonly key: string;
      readonly ballot: Ballot;
      readonly quorum: readonly NodeId[];
      readonly accepted: Ballot | null;
      readonly version: number;
    }
  /**
   * The proposer was preempted and retries after `waitMs`. If `proposed`, some acceptors may have
   * accepted its change.
   */
  | {
      readonly ev: 'registerOvertaken';
      readonly term: number;
      readonly key: string;
      readonly ballot: Ballot;
      readonly by: Ballot;
      readonly proposed: boolean;
      readonly waitMs: number;
    };
