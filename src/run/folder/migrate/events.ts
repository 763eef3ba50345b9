/**
 * Up to 0.10.0, the lines of `events.jsonl` described a change only in their text. The patterns are
 * those of these releases, so they stay as they are when today's texts are reworded.
 */

import type { Change } from '#reports/trace/change';
import type { LoggedEvent } from '#reports/trace/event-log';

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

/** Returns a line of a stored `events.jsonl` in today's format. */
export function migratedEvent(event: LoggedEvent): LoggedEvent {
  const change = event.change ? undefined : formerChange(event);
  return change ? { ...event, change } : event;
}
