/** What the harness and the server's process say to each other: JSON lines over its stdin and stdout. Both ends are of one version. */

import type { Loss } from './model/loss.ts';
import type { DiskProfile } from './model/profile.ts';
import type { Effects, FolderTrouble } from './troubles.ts';

/** The only argument of the server's process, as JSON. */
export interface FolderConfig {
  /** Where programs see the files. */
  readonly mountPoint: string;
  /** Where they really are. */
  readonly files: string;
  /** For files whose removal is not durable; on the same file system, and gone at the end. */
  readonly kept: string;
  readonly profile: DiskProfile;
}

/** The completed calls that can be watched. */
export type DiskOperation = 'write' | 'fsync' | 'rename';

export type Order =
  /** Replaces the operations that are reported. */
  | { readonly kind: 'watch'; readonly operations: readonly DiskOperation[] }
  | { readonly kind: 'status' }
  | { readonly kind: 'troubles'; readonly troubles: readonly FolderTrouble[] }
  | { readonly kind: 'power-off' }
  /** Only while the power is off, and no process has a file open. */
  | { readonly kind: 'lose'; readonly how: 'lost' | 'torn'; readonly seed: number }
  | { readonly kind: 'power-on' }
  | { readonly kind: 'settle' }
  /** Only while no process has a file open. */
  | { readonly kind: 'write-back' }
  | { readonly kind: 'stop' };

export interface FolderStatus {
  /** Since the folder was mounted. */
  readonly effects: Effects;
  /** Those in effect: one that happens once and did is not among them. */
  readonly troubles: readonly FolderTrouble[];
  /** Changes that no sync covers. */
  readonly unsynced: { readonly changes: number; readonly names: number };
  /** Changes that became durable because there were too many to remember. */
  readonly writtenBack: number;
  /** Of the last order `lose`. */
  readonly loss?: Loss;
}

/** The first line says whether the folder is mounted; each other one answers an order, or reports a watched operation. */
export type Answer =
  | { readonly kind: 'mounted' }
  | { readonly kind: 'unavailable'; readonly reason: string }
  | { readonly kind: 'seen'; readonly operation: DiskOperation }
  | { readonly kind: 'done'; readonly id: number; readonly status: FolderStatus }
  | { readonly kind: 'failed'; readonly id: number; readonly reason: string };

export interface NumberedOrder {
  readonly id: number;
  readonly order: Order;
}
