/** The files that a simulated node has written since it last called a sync on them. */

import type { RunEvent } from '../run/types.ts';

export interface UnsyncedFile {
  writes: number;
  bytes: number;
  readonly sinceMs: number;
}

const write = /^write to (.*) \(([\d\s,]+) bytes? at offset \d+\)$/;
const syncOrRemoval = /^(?:f(?:data)?sync|removal) of (.*)$/;
const rename = /^rename of (.*?) to (.*)$/;

export const isFileWrite = ({ kind, text }: RunEvent): boolean =>
  kind === 'disk' && write.test(text);

/** By path within the data directory. Takes one node's disk and process events in order of time. */
export function unsyncedAt(events: readonly RunEvent[], atMs: number): Map<string, UnsyncedFile> {
  const files = new Map<string, UnsyncedFile>();
  for (const { timeMs, text, kind, isNotable } of events) {
    if (timeMs > atMs) break;
    const [, path, size = ''] = write.exec(text) ?? [];
    if (path !== undefined) {
      const file = files.get(path) ?? { writes: 0, bytes: 0, sinceMs: timeMs };
      file.writes += 1;
      file.bytes += Number(size.replace(/\D/g, ''));
      files.set(path, file);
      continue;
    }
    files.delete(syncOrRemoval.exec(text)?.[1] ?? '');
    // A node that is already down reports only what the power loss discarded.
    if (text.startsWith('lost power') || (kind === 'disk' && isNotable && text.startsWith('not ')))
      files.clear();
    const [, from = '', to = ''] = rename.exec(text) ?? [];
    const moved = files.get(from);
    files.delete(from);
    if (moved) files.set(to, moved);
    else files.delete(to);
  }
  return new Map([...files].filter(([path]) => !path.startsWith('/')));
}
