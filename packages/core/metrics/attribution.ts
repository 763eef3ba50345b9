/** Which part of a figure accounts for a difference between two systems. */

import { sum } from '../sum.ts';
import type { Parts } from './phases.ts';

export interface Attribution {
  readonly part: string;
  /** Its value in the system with more, and in the one with less. */
  readonly more: number;
  readonly less: number;
  /** Its fraction of the difference. Above 1 if other parts differ the other way. */
  readonly share: number;
}

const totalOf = (parts: Parts): number => sum(Object.values(parts));

const partOf = (parts: Parts, name: string): number =>
  Object.hasOwn(parts, name) ? (parts[name] as number) : 0;

/** The part with the largest excess. Undefined unless `more` has the larger total. */
export function attribute(more: Parts, less: Parts): Attribution | undefined {
  const difference = totalOf(more) - totalOf(less);
  if (!(difference > 0)) return undefined;
  const all = Object.entries(more).map(([part, value]) => {
    const other = partOf(less, part);
    return { part, more: value, less: other, share: (value - other) / difference };
  });
  return all.toSorted((a, b) => b.share - a.share)[0];
}

/** The part that `alignedPhases` makes of two phases. */
export const commitAndReturn = 'commit and return';

/** If one system reports no commits, its `return` includes them, so the other's must too. */
export function alignedPhases(a: Parts, b: Parts): readonly [Parts, Parts] {
  if ('commit' in a === 'commit' in b) return [a, b];
  const merged = ({ commit = 0, return: returned = 0, ...rest }: Parts): Parts => ({
    ...rest,
    [commitAndReturn]: commit + returned,
  });
  return [merged(a), merged(b)];
}

/**
 * Whether `more` has nine tenths of the total of `less` under the same names. Different protocols
 * name their messages differently, and a name that one lacks then explains nothing.
 */
export function sharesNames(more: Parts, less: Parts): boolean {
  const shared = Object.entries(less).filter(([name]) => Object.hasOwn(more, name));
  return totalOf(Object.fromEntries(shared)) >= 0.9 * totalOf(less);
}

/** The largest first. */
export const ranked = (parts: Parts): (readonly [name: string, value: number])[] =>
  Object.entries(parts).sort(([, a], [, b]) => b - a);
