/**
 * The messages and durable records of Viewstamped Replication, named as in the paper. All are JSON.
 */

import type { Entry } from '../../../src/builtin/consensus/raft/messages.ts';
import type {
  ChunkPosition,
  SnapshotChunk,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';

/**
 * An operation in the log. `term` is the view in which it was proposed; with the op-number it forms
 * the viewstamp.
 */
export type { Entry };

/** The state after the operation at `index`, which was proposed in view `term`. */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  /** Opaque state machine data. */
  readonly state: unknown;
}

/** Operations that follow the one at `after`. */
export interface Tail<Command> {
  readonly after: number;
  readonly entries: readonly Entry<Command>[];
}

/**
 * A log suffix. A log whose operation at `after` is from `afterView` also matches all earlier
 * operations.
 */
export interface LogEnd<Command> extends Tail<Command> {
  readonly afterView: number;
}

/** A log summary. The more up-to-date log has the later normal view, then the higher op-number. */
export interface LogClaim {
  /** The last view in which the replica took part in normal operation. */
  readonly lastNormal: number;
  /** The op-number. */
  readonly op: number;
}

/** `view` is the sender's. Messages from a lower view than the receiver's are ignored. */
export type ViewstampedMessage<Command> =
  /** Normal operation: the primary replicates operations. */
  | ({
      readonly kind: 'prepare';
      readonly view: number;
      readonly commit: number;
    } & Tail<Command>)
  /**
   * The primary's heartbeat. The backup should have the log up to `op`. Acknowledging `round`
   * confirms pending reads.
   */
  | {
      readonly kind: 'commit';
      readonly view: number;
      readonly commit: number;
      readonly op: number;
      readonly round: number;
    }
  /**
   * The view's log is durable on the sender up to `op`. `round` echoes a `commit` message, or is 0.
   */
  | {
      readonly kind: 'prepareOk';
      readonly view: number;
      readonly op: number;
      readonly round: number;
    }
  /** Requests a view change, and reports the sender's commit-number. */
  | { readonly kind: 'startViewChange'; readonly view: number; readonly commit: number }
  /** Sends the new primary the log suffix after the operations that both know to be committed. */
  | ({
      readonly kind: 'doViewChange';
      readonly view: number;
      readonly commit: number;
    } & LogClaim &
      LogEnd<Command>)
  /** Installs the view's log on a backup. Further operations may follow as `prepare`. */
  | ({
      readonly kind: 'startView';
      readonly view: number;
      readonly commit: number;
    } & LogEnd<Command>)
  /** State transfer: requests the operations after `op`, or the next `chunk` of a snapshot. */
  | {
      readonly kind: 'getState';
      readonly view: number;
      readonly op: number;
      readonly chunk?: ChunkPosition;
    }
  /** A batch of committed operations, with the sender's commit-number. */
  | ({
      readonly kind: 'newState';
      readonly view: number;
      readonly commit: number;
    } & Tail<Command>)
  | {
      readonly kind: 'snapshot';
      readonly view: number;
      readonly commit: number;
      readonly chunk: SnapshotChunk;
    };

export type MessageOf<Kind extends ViewstampedMessage<unknown>['kind'], Command> = Extract<
  ViewstampedMessage<Command>,
  { readonly kind: Kind }
>;

/** WAL records, replayed in order on recovery. */
export type ViewstampedRecord<Command> =
  /** Lower views are abandoned. */
  | { readonly kind: 'view'; readonly view: number }
  /**
   * Replaces the log after `after`, with `view` as the last normal view. This is one record, or a
   * crash could leave the new log with the old view. `commit` is the commit-number at that time.
   */
  | ({ readonly kind: 'log'; readonly view: number; readonly commit: number } & Tail<Command>)
  /** Replaces the whole log. */
  | ({ readonly kind: 'snapshot' } & Snapshot);
