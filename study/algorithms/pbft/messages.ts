/** The messages and durable records of PBFT, named as in the paper. All are JSON. */

import type { ClientRequest, SignedBy } from '../../../packages/core/kv/command.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type {
  ChunkPosition,
  SnapshotChunk,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';

/** A request that its client has signed. */
export type Call = ClientRequest & { readonly signed: SignedBy };

/** Requests that are executed together, under one sequence number. */
export type Batch = readonly Call[];

/** A signature that third parties can verify. */
interface Signed {
  readonly by: NodeId;
  /** Covers `textOf(statement)`. */
  readonly signature: string;
}

/** The assignment of a sequence number to a batch in a view. */
export interface Order {
  readonly view: number;
  readonly sequence: number;
  readonly digest: string;
}

/** The primary proposes the assignment. */
export type PrePrepare = { readonly kind: 'prePrepare' } & Order & Signed;
/**
 * A backup has persisted the pre-prepare and its batch, and accepts no conflicting one in this
 * view.
 */
export type Prepare = { readonly kind: 'prepare' } & Order & Signed;
/** The sender has persisted a prepared certificate. */
export type Commit = { readonly kind: 'commit' } & Order & Signed;

/** The digest of the state after `sequence`. */
export type Checkpoint = {
  readonly kind: 'checkpoint';
  readonly sequence: number;
  readonly digest: string;
} & Signed;

/** A prepared certificate. No conflicting one can exist in the same view. */
export interface Prepared {
  readonly prePrepare: PrePrepare;
  /** Together with the primary, their senders form a quorum. */
  readonly prepares: readonly Prepare[];
}

/** The sender abandons all lower views, and reports its certificates. */
export type ViewChange = {
  readonly kind: 'viewChange';
  readonly view: number;
  /** The last stable checkpoint, or 0, and its certificate. */
  readonly stable: number;
  readonly proof: readonly Checkpoint[];
  /** The highest-view prepared certificate of each later sequence number. */
  readonly prepared: readonly Prepared[];
} & Signed;

/**
 * Starts a view with a quorum of view-changes and the pre-prepares derived from them. Backups
 * verify the derivation.
 */
export type NewView = {
  readonly kind: 'newView';
  readonly view: number;
  readonly viewChanges: readonly ViewChange[];
  readonly orders: readonly PrePrepare[];
} & Signed;

export type Statement = PrePrepare | Prepare | Commit | Checkpoint | ViewChange | NewView;

/** A batch with its commit certificate. */
export interface Committed {
  readonly sequence: number;
  readonly batch: Batch;
  readonly commits: readonly Commit[];
}

/** Signed statements, self-certifying data, and requests for data. */
export type PbftMessage =
  | (PrePrepare & { readonly batch: Batch })
  | Exclude<Statement, PrePrepare>
  /** Relays requests, in case their client cannot reach all replicas. */
  | { readonly kind: 'request'; readonly calls: Batch }
  /**
   * The sender's progress, so that peers can retransmit what it lacks. `isAsking` requests that
   * immediately.
   */
  | {
      readonly kind: 'status';
      readonly view: number;
      readonly isActive: boolean;
      readonly stable: number;
      readonly executed: number;
      readonly isAsking: boolean;
    }
  /** Requests a missing batch by digest. */
  | { readonly kind: 'fetch'; readonly digest: string }
  | { readonly kind: 'batch'; readonly batch: Batch }
  | { readonly kind: 'committed'; readonly orders: readonly Committed[] }
  | { readonly kind: 'stable'; readonly proof: readonly Checkpoint[] }
  | { readonly kind: 'getState'; readonly executed: number; readonly chunk: ChunkPosition }
  | { readonly kind: 'state'; readonly chunk: SnapshotChunk };

export type MessageOf<Kind extends PbftMessage['kind']> = Extract<
  PbftMessage,
  { readonly kind: Kind }
>;

/** The state after `sequence`, with its checkpoint certificate. */
export interface Snapshot {
  readonly sequence: number;
  readonly proof: readonly Checkpoint[];
  /** Opaque application state. */
  readonly state: unknown;
}

/** WAL records, replayed in order on recovery. */
export type PbftRecord =
  /** Lower views are abandoned. `newView` is present once this view has started. */
  | { readonly kind: 'view'; readonly view: number; readonly newView?: NewView }
  | { readonly kind: 'accepted'; readonly order: PrePrepare; readonly batch: Batch }
  | ({ readonly kind: 'prepared' } & Prepared)
  /** `batch` is included unless an `accepted` record holds it. */
  | {
      readonly kind: 'committed';
      readonly sequence: number;
      readonly commits: readonly Commit[];
      readonly batch?: Batch;
    }
  | { readonly kind: 'stable'; readonly proof: readonly Checkpoint[] }
  /** Replaces the whole log. */
  | ({ readonly kind: 'snapshot' } & Snapshot);
