/**
 * Recovers fields from the texts that releases up to 0.10.0 stored without them. The patterns
 * describe those releases, so they stay as they are when today's texts are reworded.
 */

import type { Change } from '../trace/change.ts';
import type { LoggedEvent } from '../trace/event-log.ts';

const processChanges = [
  [/^started/, 'start'],
  [/^killed/, 'kill'],
  [/^lost power/, 'power-loss'],
  [/^exited/, 'exit'],
  [/^paused/, 'pause'],
  [/^resumed/, 'resume'],
] as const;

const diskChanges: readonly (readonly [RegExp, (...groups: string[]) => Change])[] = [
  [/^write wal$/, () => ({ kind: 'wal-write' })],
  [/^fsync wal$/, () => ({ kind: 'wal-sync' })],
  [/^everything written had been synced$/, () => ({ kind: 'nothing-discarded' })],
  [
    /^write to (.*) \(([\d\s,]+) bytes? at offset \d+\)$/,
    (path, size) => ({ kind: 'write', path, bytes: Number(size.replace(/\D/g, '')) }),
  ],
  [/^f(?:data)?sync of (.*)$/, (path) => ({ kind: 'sync', path })],
  [/^removal of (.*)$/, (path) => ({ kind: 'removal', path })],
  [/^rename of (.*?) to (.*)$/, (path, to) => ({ kind: 'rename', path, to })],
];

function formerChange({ kind, text }: LoggedEvent): Change | undefined {
  if (kind === 'discarded') return { kind: 'discard' };
  if (kind === 'process') {
    const found = processChanges.find(([pattern]) => pattern.test(text));
    return found && { kind: found[1] };
  }
  for (const [pattern, changeOf] of kind === 'disk' ? diskChanges : []) {
    const match = pattern.exec(text);
    if (match) return changeOf(...match.slice(1));
  }
  return undefined;
}

/** Returns the change of an event from a stored `events.jsonl`. */
export const storedChange = (event: LoggedEvent): Change | undefined =>
  event.change ?? formerChange(event);

/** A step that is not part of the proof was indented further. */
const isContext = (line: string): boolean => /^ *(?:[\d.]+ s {4}|… \d+ more$)/.test(line);

/**
 * For the explanation of a stored failure without `evidence`: omits the earliest steps of context,
 * while there are more than `count` lines.
 */
export function withLessContext(lines: readonly string[], count: number): readonly string[] {
  let excess = lines.length - count;
  return lines.filter((line) => !isContext(line) || excess-- <= 0);
}
