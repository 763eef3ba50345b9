/**
 * The trace events specific to Omni-Paxos. It also emits Raft's log events, with ballots as terms.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';

export type OmniPaxosTrace =
  /**
   * First event of an incarnation: the ballot that was promised, and the one in which the log on
   * this disk was accepted.
   */
  | { readonly ev: 'ballotRecovered'; readonly term: number; readonly acceptedIn: number }
  /** This node became, or ceased to be, quorum-connected. */
  | {
      readonly ev: 'connection';
      readonly term: number;
      readonly isConnected: boolean;
      readonly heard: readonly NodeId[];
    }
  /**
   * No quorum-connected peer has ballot `lost` or higher, so this node becomes a candidate with
   * `ballot`.
   */
  | {
      readonly ev: 'ballotRaised';
      readonly term: number;
      readonly ballot: number;
      readonly lost: number;
      readonly heard?: readonly NodeId[];
    }
  /** This quorum has promised the ballot. The leader adopts its most up-to-date log. */
  | { readonly ev: 'prepared'; readonly term: number; readonly quorum: readonly NodeId[] }
  /** The log of this node is accepted in the ballot, up to `lastIndex`. */
  | { readonly ev: 'synchronised'; readonly term: number; readonly lastIndex: number }
  /** This entry of the log names the next members. */
  | {
      readonly ev: 'stopSign';
      readonly term: number;
      readonly index: number;
      readonly members: readonly NodeId[];
    }
  /**
   * The stop-sign at `index` is decided, and these members use ballots above `term`. Repeated after
   * a restart.
   */
  | {
      readonly ev: 'configured';
      readonly term: number;
      readonly index: number;
      readonly members: readonly NodeId[];
    }
  /** The leader asked `to` to take over with a higher ballot. */
  | { readonly ev: 'takeOverSent'; readonly term: number; readonly to: NodeId }
  /** The leader lost or regained its quorum. */
  | { readonly ev: 'leadHeard'; readonly term: number; readonly isHeard: boolean };
