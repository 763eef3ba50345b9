/** Names the inputs that differ between two simulations of a native program. */

import { plainLines } from '#reports/kit/text';
import type { HostInputs } from '../../system-kind/simulated-system.ts';

const pathsShown = 5;

function listed(title: string, paths: readonly string[]): string[] {
  if (paths.length === 0) return [];
  const rest = paths.length > pathsShown ? ` and ${paths.length - pathsShown} more` : '';
  return [`${title}: ${paths.slice(0, pathsShown).join(', ')}${rest}`];
}

function cpuDifferences(before: HostInputs['cpu'], now: HostInputs['cpu']): string[] {
  const [had, has] = [new Set(before.features.split(' ')), new Set(now.features.split(' '))];
  return [
    ...(before.model === now.model ? [] : [`CPU: ${now.model}, not ${before.model}`]),
    ...listed('missing CPU features', [...had.difference(has)]),
    ...listed('new CPU features', [...has.difference(had)]),
  ];
}

/**
 * Compares the host's files and CPU that two runs depended on. One line for each kind of
 * difference. Empty if there is none, or if a run had no native program.
 */
export function hostDifferences(
  before: HostInputs | undefined,
  now: HostInputs | undefined,
): string[] {
  if (before === undefined || now === undefined) return [];
  const [old, current] = [
    new Map(Object.entries(before.files)),
    new Map(Object.entries(now.files)),
  ];
  const changed = [...old.keys()].filter(
    (path) => current.has(path) && current.get(path) !== old.get(path),
  );
  const gone = [...old.keys()].filter((path) => !current.has(path));
  const added = [...current.keys()].filter((path) => !old.has(path));
  const goneHashes = new Set(gone.map((path) => old.get(path)));
  const addedHashes = new Set(added.map((path) => current.get(path)));
  return [
    ...listed('changed', changed),
    ...listed(
      'moved to',
      added.filter((path) => goneHashes.has(current.get(path))),
    ),
    ...listed(
      'no longer read',
      gone.filter((path) => !addedHashes.has(old.get(path))),
    ),
    ...listed(
      'newly read',
      added.filter((path) => !goneHashes.has(current.get(path))),
    ),
    ...cpuDifferences(before.cpu, now.cpu),
  ].map((line) => plainLines(line));
}
