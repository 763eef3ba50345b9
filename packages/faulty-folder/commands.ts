/**
 * The control protocol between the harness and the server process: JSON lines over stdin and
 * stdout. Both ends have the same version.
 */

import type { Effects, FolderFault } from './faults.ts';
import type { CallGap } from './model/calls.ts';
import type { Loss } from './model/loss.ts';
import type { DiskProfile } from './model/profile.ts';

/** The only argument of the server's process, as JSON. */
export interface FolderConfig {
  /** Where programs see the files. */
  readonly mountPoint: string;
  /** The backing directory. */
  readonly files: string;
  /**
   * Holds unlinked files until their removal is durable. It is on the backing file system, and is
   * deleted at the end.
   */
  readonly trash: string;
  readonly profile: DiskProfile;
}

/** The completed calls that can be watched. */
export type DiskOperation = 'write' | 'fsync' | 'rename';

export type Command =
  /** Replaces the operations that are reported. */
  | { readonly kind: 'watch'; readonly operations: readonly DiskOperation[] }
  /** Replaces the calls before which the disk stalls, and says whether calls are reported. */
  | { readonly kind: 'breakpoints'; readonly stops: readonly CallGap[]; readonly reports: boolean }
  | { readonly kind: 'status' }
  | { readonly kind: 'faults'; readonly faults: readonly FolderFault[] }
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
  /** The active faults, without one-time errors that have fired. */
  readonly faults: readonly FolderFault[];
  /** Changes of files and directories since the folder was mounted. */
  readonly changes: number;
  /** Changes that no sync covers. */
  readonly unsynced: { readonly changes: number; readonly names: number };
  /** The number of changes that were written back early to stay within the limits. */
  readonly writtenBack: number;
  /** Only in the response to `lose`. */
  readonly loss?: Loss;
}

/**
 * The first line reports the mount. Every later one responds to a command, or reports a watched
 * operation.
 */
export type ServerMessage =
  | { readonly kind: 'mounted' }
  | { readonly kind: 'unavailable'; readonly reason: string }
  | { readonly kind: 'seen'; readonly operation: DiskOperation }
  | { readonly kind: 'call'; readonly gap: CallGap }
  | { readonly kind: 'done'; readonly id: number; readonly status: FolderStatus }
  | { readonly kind: 'failed'; readonly id: number; readonly reason: string };

export interface NumberedCommand {
  readonly id: number;
  readonly command: Command;
}
