/**
 * A group sequential test: a comparison looks at its results after a few fixed numbers of rounds,
 * and stops once every difference is decided. Each look spends a share of the significance level,
 * and the shares add up to 1, so looking repeatedly does not raise the rate of false differences.
 */

import { type ComparedMetric, isHeadline } from './compare.ts';
import { shortestOutageMs } from './waits.ts';

/** The rounds after which it looks. */
export const looks = [3, 5, 8, 12, 20] as const;

/** `limit`: the last look. `invalid`: a run failed. `interrupted`: it ended between two looks. */
export const stoppingReasons = ['decided', 'budget', 'limit', 'invalid', 'interrupted'] as const;

export interface Stopping {
  readonly reason: (typeof stoppingReasons)[number];
  /** The fraction of the significance level that its last look spent. */
  readonly levelShare: number;
}

/**
 * A look that is known to be the last, before its results are seen, spends what the earlier ones
 * have left.
 */
export const levelShareAt = (rounds: number, isLast: boolean): number =>
  (isLast ? looks.filter((look) => look >= rounds).length : 1) / looks.length;

/** A difference is small if its whole interval is below this fraction of the larger value. */
export const smallShare = 0.2;

function isUndecided({ values, smallest, verdict, isMain, isSeparate }: ComparedMetric): boolean {
  const means = Object.values(values).flatMap((spread) => spread?.mean ?? []);
  if (means.length < Object.keys(values).length) return false;
  if (verdict.kind === 'too-few') return true;
  if (verdict.kind !== 'within-noise' || smallest === undefined) return false;
  const [least, most] = [Math.min(...means), Math.max(...means)];
  const floor = isMain || isSeparate ? shortestOutageMs : 0;
  return most - least + smallest > Math.max(floor, smallShare * most);
}

/** The rows of the first screen whose difference is neither significant nor known to be small. */
export const undecidedRows = <Row extends ComparedMetric>(table: readonly Row[]): Row[] =>
  table.filter((row) => (row.isMain || row.isSeparate || isHeadline(row)) && isUndecided(row));

/**
 * Undefined if the comparison should go on. `tableAt` tests the rounds so far at a share of the
 * level.
 */
export function stoppingAt(
  rounds: number,
  hasTimeForMore: boolean,
  tableAt: (levelShare: number) => readonly ComparedMetric[],
): Stopping | undefined {
  const isLimit = rounds === looks.at(-1);
  const isLast = isLimit || !hasTimeForMore;
  const levelShare = levelShareAt(rounds, isLast);
  if (undecidedRows(tableAt(levelShare)).length === 0) return { reason: 'decided', levelShare };
  return isLast ? { reason: isLimit ? 'limit' : 'budget', levelShare } : undefined;
}
