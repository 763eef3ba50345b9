/**
 * The trace events specific to Viewstamped Replication. It also emits the log events of Raft and
 * Omni-Paxos, with views as terms: `voteSent` is a `doViewChange`, and `synchronised` marks the
 * return to normal status.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';

export type ViewstampedTrace =
  /** The first event of an incarnation: the recovered view and last normal view. */
  | { readonly ev: 'viewRecovered'; readonly term: number; readonly lastNormal: number }
  /** This replica broadcast `startViewChange`. */
  | { readonly ev: 'viewWanted'; readonly term: number }
  /** A `startViewChange` arrived from `from`. */
  | { readonly ev: 'viewWantedBy'; readonly term: number; readonly from: NodeId }
  /** This replica sent `from` a `getState` for the operations after `index`. */
  | {
      readonly ev: 'stateWanted';
      readonly term: number;
      readonly from: NodeId;
      readonly index: number;
    };
