/** The files that a simulated node has written since it last called a sync on them. */

import { getOrCreate } from '#packages/core/maps';
import type { RunEvent } from '../run/types.ts';
import type { Change } from '../trace/change.ts';

export interface UnsyncedFile {
  writes: number;
  bytes: number;
  readonly sinceMs: number;
}

export const isFileWrite = ({ change }: RunEvent): boolean => change?.kind === 'write';

/** A node that is already down reports only what the power loss discarded. */
const powerLosses = new Set<Change['kind']>(['power-loss', 'discard', 'nothing-discarded']);

/** By path within the data directory. Takes one node's disk and process events in order of time. */
export function unsyncedAt(events: readonly RunEvent[], atMs: number): Map<string, UnsyncedFile> {
  const files = new Map<string, UnsyncedFile>();
  for (const { timeMs, change } of events) {
    if (timeMs > atMs) break;
    if (change === undefined) continue;
    if (change.kind === 'write') {
      const file = getOrCreate(files, change.path, () => ({
        writes: 0,
        bytes: 0,
        sinceMs: timeMs,
      }));
      file.writes += 1;
      file.bytes += change.bytes;
    } else if (change.kind === 'rename') {
      const moved = files.get(change.path);
      files.delete(change.path);
      if (moved) files.set(change.to, moved);
      else files.delete(change.to);
    } else if (change.kind === 'sync' || change.kind === 'removal') files.delete(change.path);
    else if (powerLosses.has(change.kind)) files.clear();
  }
  return new Map([...files].filter(([path]) => !path.startsWith('/')));
}
