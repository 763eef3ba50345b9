/**
 * The protocol events that only PBFT has; `viewWanted` and `viewWantedBy` are those of Viewstamped
 * Replication. `term` is a view, `slot` a sequence number, `digest` names a batch.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';

type Placed = {
  readonly term: number;
  readonly slot: number;
  readonly digest: string;
};

/** A replica's accepted pre-prepare and prepared certificate for one sequence number. */
export type Promised = {
  readonly slot: number;
  readonly accepted?: readonly [view: number, digest: string];
  readonly prepared?: readonly [view: number, digest: string];
};

export type PbftTrace =
  /** The first event of an incarnation: the recovered view, snapshot sequence number and log. */
  | {
      readonly ev: 'pbftRecovered';
      readonly term: number;
      readonly after: number;
      readonly promises: readonly Promised[];
    }
  /** The replica accepted a pre-prepare. `durable` is the sequence of its write. */
  | ({ readonly ev: 'orderAccepted'; readonly durable: number } & Placed)
  /** The replica has a prepared certificate from the quorum `by`. */
  | ({
      readonly ev: 'orderPrepared';
      readonly by: readonly NodeId[];
      readonly durable: number;
    } & Placed)
  /** A prepare or commit is sent once `afterDurable` is durable. */
  | ({
      readonly ev: 'orderPromised';
      readonly what: 'prepare' | 'commit';
      readonly afterDurable: number;
    } & Placed)
  /** The replica has a commit certificate from the quorum `by`. */
  | ({ readonly ev: 'orderCommitted'; readonly by: readonly NodeId[] } & Placed)
  /** The checkpoint at `slot` is stable. `digest` is that of the state. */
  | ({ readonly ev: 'checkpointStable' } & Placed)
  /** A message failed validation. */
  | {
      readonly ev: 'messageRefused';
      readonly term: number;
      readonly from: NodeId;
      readonly message: string;
    };
