/** The messages between processors and disks, and the disks' durable records. All are JSON. */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type {
  ChunkPosition,
  SnapshotChunk,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';

/**
 * A log entry. `term` is the ballot in which it was proposed. An entry without a command is a
 * no-op.
 */
export interface Entry<Command> {
  readonly term: number;
  readonly command?: Command;
}

/**
 * The paper's `bal` and `inp`, for one slot: a processor proposed this command there, in this
 * ballot.
 */
export interface Block<Command> extends Entry<Command> {
  readonly slot: number;
}

/**
 * Identifies a processor's request. Stamps are ordered by `life` (the incarnation), then by
 * `number`.
 */
export interface Stamp {
  readonly life: number;
  readonly number: number;
}

/** The part of a processor's disk state that is common to all slots. */
export interface Header {
  /** The paper's `mbal`: the highest ballot that it has begun. */
  readonly ballot: number;
  /** It knows that everything up to this slot is chosen. */
  readonly chosen: number;
}

/** The header of one processor's area on a disk, with the stamp of its last write. */
export interface Area extends Stamp, Header {
  readonly owner: NodeId;
}

/** An area as returned by a read. */
export interface LiveArea extends Area {
  /** The owner's latest heartbeat. It is not persisted. */
  readonly alive: Stamp;
}

/** The state after everything up to `slot`, which was proposed in ballot `term`. */
export interface Snapshot {
  readonly slot: number;
  readonly term: number;
  /** Opaque state machine data. */
  readonly state: unknown;
}

export type DiskPaxosMessage<Command> =
  /** Writes the header and blocks to the sender's area. */
  | ({ readonly kind: 'write'; readonly blocks: readonly Block<Command>[] } & Stamp & Header)
  /** The write is durable. */
  | ({ readonly kind: 'written' } & Stamp)
  /** Reads all headers, and all blocks of the `count` slots after `after`. */
  | ({ readonly kind: 'read'; readonly after: number; readonly count: number } & Stamp)
  /**
   * `last` is the highest slot on this disk, and `saved` the slot of its snapshot, or 0. `isFull`
   * requests a newer snapshot to compact the disk's log.
   */
  | ({
      readonly kind: 'blocks';
      readonly areas: readonly LiveArea[];
      readonly blocks: readonly Block<Command>[];
      readonly last: number;
      readonly saved: number;
      readonly isFull: boolean;
    } & Stamp)
  /** A chunk of a snapshot, which the disk installs once it is complete. */
  | ({ readonly kind: 'save'; readonly chunk: SnapshotChunk } & Stamp)
  /** `wanted` is the next chunk, and is absent once the snapshot is durable. */
  | ({ readonly kind: 'saved'; readonly wanted?: number } & Stamp)
  /** Requests a chunk of the disk's snapshot, by default the first. */
  | ({ readonly kind: 'load'; readonly chunk?: ChunkPosition } & Stamp)
  | ({ readonly kind: 'chunk'; readonly chunk: SnapshotChunk } & Stamp)
  /** The unacknowledged heartbeat of a leader or candidate. */
  | ({ readonly kind: 'alive' } & Stamp);

export type MessageOf<Kind extends DiskPaxosMessage<unknown>['kind'], Command> = Extract<
  DiskPaxosMessage<Command>,
  { readonly kind: Kind }
>;

/** What one processor wrote. */
export type Written<Command> = Area & { readonly blocks: readonly Block<Command>[] };

/** A disk's WAL record. Processors have no durable state. */
export type DiskPaxosRecord<Command> = Written<Command> | { readonly snapshot: Snapshot };
