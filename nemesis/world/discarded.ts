/** Describes what a power loss discarded, in the same words on a real and on a simulated disk. */

import type { Loss } from '#packages/faulty-folder/model/loss';

export interface UnsyncedFile {
  /** Relative to the data directory. */
  readonly path: string;
  /** Writes and truncations since its last sync. */
  readonly changes: number;
  readonly bytes: number;
}

export const nothingDiscarded = 'everything written had been synced';

/** Classifies the result of `describeDiscarded` or `describeLoss`. */
export const discardKindOf = (description: string): 'discard' | 'nothing-discarded' =>
  description === nothingDiscarded ? 'nothing-discarded' : 'discard';

/** Files and name changes that are listed; the others are counted. */
const listedMax = 3;

const counted = (count: number, unit: string): string =>
  `${count} ${unit}${count === 1 ? '' : 's'}`;

const rest = (all: readonly unknown[], unit: string): string[] =>
  all.length > listedMax ? [counted(all.length - listedMax, unit)] : [];

function listWrites(files: readonly UnsyncedFile[]): string {
  const writes = files
    .toSorted((a, b) => b.changes - a.changes)
    .slice(0, listedMax)
    .map(
      ({ path, changes, bytes }) =>
        `${counted(changes, 'write')} to ${path} (${counted(bytes, 'byte')})`,
    );
  return [...writes, ...rest(files, 'more file')].join(', ');
}

const unsyncedClause = (files: readonly UnsyncedFile[], how: 'lost' | 'torn'): string =>
  `not synced and ${how === 'lost' ? 'discarded' : 'possibly torn'}: ${listWrites(files)}`;

function undoneClause(operations: readonly string[]): string {
  const distinct = [...new Set(operations)];
  const listed = distinct.slice(-listedMax).map((operation) => `the ${operation}`);
  return `not durable and undone: ${[...listed, ...rest(distinct, 'more directory operation')].join(', ')}`;
}

/**
 * For built-in algorithms. `names`: the undone directory operations in order, such as
 * `rename of a to b`.
 */
export function describeDiscarded(
  files: readonly UnsyncedFile[],
  names: readonly string[],
  how: 'lost' | 'torn',
): string {
  const clauses = [
    ...(files.length === 0 ? [] : [unsyncedClause(files, how)]),
    ...(names.length === 0 ? [] : [undoneClause(names)]),
  ];
  return clauses.join('; ') || nothingDiscarded;
}

/**
 * For programs. Each clause has the age of its oldest change, and names its rule in
 * `docs/disks.md`.
 */
export function describeLoss(
  { profile, unsynced, failed, undone }: Loss,
  how: 'lost' | 'torn',
): string {
  const clause = (lost: readonly { readonly ageMs: number }[], text: string, rule: string) => {
    const ms = lost.reduce((oldest, { ageMs }) => Math.max(oldest, ageMs), 0);
    const age = ms < 1000 ? `${Math.ceil(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
    return lost.length === 0 ? [] : [`${text}, up to ${age} old [${profile} rule ${rule}]`];
  };
  const kept = undone.filter(({ survivesOnExt4 }) => survivesOnExt4).length;
  const onExt4 =
    kept === 0 ? '' : `; ext4 would have kept ${kept} of ${counted(undone.length, 'operation')}`;
  const clauses = [
    ...clause(failed, `lost after a failed fsync: ${listWrites(failed)}`, 'failed-fsync'),
    ...clause(
      unsynced,
      unsyncedClause(unsynced, how),
      how === 'lost' ? 'unsynced-data' : 'reordered-writes',
    ),
    ...clause(undone, undoneClause(undone.map(({ text }) => text)), `directory-sync${onExt4}`),
  ];
  return clauses.join('; ') || nothingDiscarded;
}
