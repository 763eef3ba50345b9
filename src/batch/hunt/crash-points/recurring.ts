/**
 * Filters out the crash points of real clusters that no later test can reach: those in directories
 * with random names. Paths are masked, but no mask recognizes every random name.
 *
 * A crash point is the gap between two disk calls of a node, each written as an operation and a
 * path.
 */

import { dirname } from 'node:path/posix';
import type { Trigger } from '#nemesis/schedule/trigger';

interface Point {
  readonly on: Trigger;
}

const directoriesOf = ({ on: { before, after } }: Point): string[] =>
  [before, after].map((call = '') => dirname(call.replace(/^\w+ /, '')));

/**
 * Returns a filter to call with the points of each test in turn. It keeps those in directories that
 * an earlier test had too.
 */
export function recurringOnly(stored: readonly Point[] = []) {
  const known = new Set(['.', ...stored.flatMap(directoriesOf)]);
  return <P extends Point>(points: readonly P[]): readonly P[] => {
    const kept = points.filter((point) => directoriesOf(point).every((one) => known.has(one)));
    for (const directory of points.flatMap(directoriesOf)) known.add(directory);
    return kept;
  };
}
