/**
 * Events that a simulated run reports to its witness: messages, process changes and disk writes.
 */

import type { Node, Unsynced } from '#nemesis/world/world';

/** Labels a message for display: its innermost kind, and its term or ballot. */
export interface MessageLabel {
  readonly message: string;
  readonly term?: number;
}

/**
 * A network, process or disk event. A message has the same `id` in `sent` and in `delivered` or
 * `lost`.
 */
export type SimEvent = { readonly timeNs: number } & (
  | ({
      readonly kind: 'sent';
      readonly id: number;
      readonly from: Node;
      readonly to: Node;
      /** Omitted unless bytes are measured. */
      readonly bytes?: number;
    } & MessageLabel)
  | { readonly kind: 'delivered'; readonly id: number; readonly from: Node; readonly to: Node }
  | {
      readonly kind: 'lost';
      readonly id: number;
      readonly from: Node;
      readonly to: Node;
      readonly why: string;
    }
  /** The node is ready, having recovered this many records. */
  | {
      readonly kind: 'started';
      readonly node: Node;
      readonly incarnation: number;
      readonly records: number;
    }
  /** Killed by a fault. `discarded` describes what a power loss took from the disk. */
  | {
      readonly kind: 'crash';
      readonly node: Node;
      readonly unsynced: Unsynced;
      readonly discarded?: string;
    }
  /** Exited unexpectedly. */
  | { readonly kind: 'ended'; readonly node: Node; readonly error: string }
  | { readonly kind: 'paused'; readonly node: Node }
  | { readonly kind: 'resumed'; readonly node: Node }
  /** One write was issued to the disk. */
  | {
      readonly kind: 'write';
      readonly node: Node;
      readonly batch: number;
      readonly records: number;
    }
  | { readonly kind: 'fsync'; readonly node: Node; readonly batch: number }
  /** A compacted log replaced the old one; the directory is not synced yet. */
  | { readonly kind: 'rename'; readonly node: Node }
  | { readonly kind: 'damaged'; readonly node: Node; readonly damage: string }
);
