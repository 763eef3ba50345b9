/** Which bugs this checkout has gained and lost beside another. */

import type { Hunted } from './outcome.ts';

/** The hunts of one bug, by seed. `theirs` is empty without another checkout. */
export interface Row {
  readonly name: string;
  readonly ours: readonly Hunted[];
  readonly theirs: readonly Hunted[];
}

export interface Changes {
  /** The bugs that more hunts of this checkout found, and those that fewer found. */
  readonly gained: readonly Row[];
  readonly lost: readonly Row[];
  /** The bugs that the other found every time, and this one missed twice. Once may be chance. */
  readonly regressed: readonly Row[];
}

export const foundIn = (hunts: readonly Hunted[]): number =>
  hunts.filter(({ outcome }) => outcome === 'found').length;

const gainOf = ({ ours, theirs }: Row): number => foundIn(ours) - foundIn(theirs);

export const changesOf = (rows: readonly Row[]): Changes => ({
  gained: rows.filter((row) => gainOf(row) > 0),
  lost: rows.filter((row) => gainOf(row) < 0),
  regressed: rows.filter((row) => foundIn(row.theirs) === row.theirs.length && gainOf(row) <= -2),
});
