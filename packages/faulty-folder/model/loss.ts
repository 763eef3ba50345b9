/** What a power loss discarded, by the rule that allowed it. */

import type { DiskProfile, Stamp } from './profile.ts';

export interface LostWrites {
  readonly path: string;
  /** Writes and resizes. */
  readonly changes: number;
  readonly bytes: number;
  /** Of the oldest change. */
  readonly ageMs: number;
}

export interface UndoneOperation {
  /** Such as `rename of a to b`. */
  readonly text: string;
  readonly ageMs: number;
  /** Whether a journal commit would have made it durable on ext4. */
  readonly survivesOnExt4: boolean;
}

export interface Loss {
  readonly profile: DiskProfile;
  readonly unsynced: readonly LostWrites[];
  /** Writes whose sync had failed. */
  readonly failed: readonly LostWrites[];
  readonly undone: readonly UndoneOperation[];
}

export const bytesIn = ({ unsynced, failed }: Loss): number =>
  [...unsynced, ...failed].reduce((sum, { bytes }) => sum + bytes, 0);

export const describeOperation = (kind: string, paths: readonly string[]): string =>
  `${kind} of ${paths.join(' to ')}`;

/** Empty if there are no parts. Parts with the same sequence number belong to one write. */
export function summarize(
  path: string,
  parts: readonly (Stamp & { readonly length: number })[],
  nowMs: number,
): readonly LostWrites[] {
  if (parts.length === 0) return [];
  const changes = new Set(parts.map(({ sequence }) => sequence)).size;
  const bytes = parts.reduce((sum, { length }) => sum + length, 0);
  const ageMs = parts.reduce((oldest, { atMs }) => Math.max(oldest, nowMs - atMs), 0);
  return [{ path, changes, bytes, ageMs }];
}
