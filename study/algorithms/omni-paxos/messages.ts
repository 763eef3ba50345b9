/** The messages and durable records of Omni-Paxos. All are JSON. */

import type { Entry } from '../../../src/builtin/consensus/raft/messages.ts';
import type {
  ChunkPosition,
  SnapshotChunk,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import type { Membership } from './membership.ts';

/** A log entry. `term` is the ballot in which it was first proposed. */
export type { Entry };

/** The state after the entry at `index`, which was proposed in ballot `term`. */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  /** Absent in the initial configuration. */
  readonly membership?: Membership;
  /** Opaque state machine data. */
  readonly state: unknown;
}

/**
 * A log summary. The more up-to-date log has the higher accepted ballot, then the greater length.
 */
export interface LogClaim {
  readonly acceptedIn: number;
  readonly length: number;
  /** The decided index. */
  readonly decided: number;
}

export type OmniPaxosMessage<Command> =
  /**
   * The periodic request of ballot leader election. `configuration` is the sender's, and defaults
   * to 0.
   */
  | { readonly kind: 'heartbeat'; readonly round: number; readonly configuration?: number }
  /**
   * - `ballot`: the sender's candidate ballot, or 0.
   * - `isConnected`: whether it is quorum-connected.
   * - `lost`: its promised ballot if that leader is unreachable, otherwise 0.
   */
  | {
      readonly kind: 'heartbeatReply';
      readonly round: number;
      readonly configuration?: number;
      readonly ballot: number;
      readonly isConnected: boolean;
      readonly lost: number;
    }
  /** Sequence Paxos phase 1, with a summary of the new leader's log. */
  | ({ readonly kind: 'prepare'; readonly ballot: number } & LogClaim)
  /**
   * `tail` is the suffix after the leader's decided index. It is sent if this log is more up to
   * date and the leader is not far behind.
   */
  | ({
      readonly kind: 'promise';
      readonly ballot: number;
      readonly tail?: Tail<Command>;
    } & LogClaim)
  /** Starts phase 2: the leader's whole suffix replaces the follower's log after `after`. */
  | ({
      readonly kind: 'acceptSync';
      readonly ballot: number;
      readonly decided: number;
    } & Tail<Command>)
  /** Appends entries. Without entries, it is a heartbeat that confirms leadership in `round`. */
  | ({
      readonly kind: 'accept';
      readonly ballot: number;
      readonly decided: number;
      readonly round: number;
    } & Tail<Command>)
  /**
   * The sender has durably accepted the leader's log up to `length`. `round` echoes the request.
   */
  | {
      readonly kind: 'accepted';
      readonly ballot: number;
      readonly length: number;
      readonly round: number;
      /** Entries preceding the request are missing. */
      readonly isGap: boolean;
    }
  /**
   * Requests the entries after `decided`, or the next snapshot chunk. During log migration, `after`
   * selects a later segment.
   */
  | {
      readonly kind: 'learn';
      readonly ballot: number;
      readonly decided: number;
      readonly after?: number;
      readonly chunk?: ChunkPosition;
    }
  /** A batch of decided entries, with the sender's decided index. */
  | ({
      readonly kind: 'learned';
      readonly ballot: number;
      readonly decided: number;
    } & Tail<Command>)
  /** Leadership transfer: the receiver should start a higher ballot. */
  | { readonly kind: 'takeOver'; readonly ballot: number }
  | {
      readonly kind: 'snapshot';
      readonly ballot: number;
      readonly decided: number;
      readonly chunk: SnapshotChunk;
    };

/** Entries that follow the one at `after`. */
export interface Tail<Command> {
  readonly after: number;
  readonly entries: readonly Entry<Command>[];
}

export type MessageOf<Kind extends OmniPaxosMessage<unknown>['kind'], Command> = Extract<
  OmniPaxosMessage<Command>,
  { readonly kind: Kind }
>;

/** WAL records, replayed in order on recovery. */
export type OmniPaxosRecord<Command> =
  | { readonly kind: 'promise'; readonly ballot: number }
  /**
   * Replaces the log after `after` and accepts it in `ballot`. This is one record, or a crash could
   * leave the new log with the old ballot. `decided` is the decided index at that time.
   */
  | ({
      readonly kind: 'accept';
      readonly ballot: number;
      readonly decided: number;
    } & Tail<Command>)
  /** A stop-sign is decided, and this configuration starts. */
  | ({ readonly kind: 'configuration' } & Membership)
  /** Replaces the whole log. */
  | ({ readonly kind: 'snapshot' } & Snapshot);
