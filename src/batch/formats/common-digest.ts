/** Keeps the results of different versions of a program from being merged. */

import { BadInput } from '#packages/core/errors';

interface Part {
  readonly name: string;
  readonly programDigest?: string | undefined;
}

/**
 * Returns the digest that all parts have, or undefined if one has none. Throws
 * BadInput if two differ.
 */
export function commonDigest(parts: readonly Part[]): string | undefined {
  const known = parts.filter(({ programDigest }) => programDigest !== undefined);
  const [first] = known;
  const other = known.find(({ programDigest }) => programDigest !== first?.programDigest);
  if (first === undefined || other === undefined)
    return known.length === parts.length ? first?.programDigest : undefined;
  throw new BadInput(
    `${other.name} tested another version than ${first.name}: the program, its imports or its adapter differ (digests ${other.programDigest} and ${first.programDigest}).\n` +
      'next: run all shards on the same code',
  );
}
