/** Compares measured values with published ones. */

import { tolerance } from '../../reports/reproduced/text.ts';
import type { Finding } from './experiment.ts';

/**
 * Reproduced if every value is within the tolerance. Otherwise `sameDirection` says whether the
 * effect that the source reports is there.
 */
export function compared(
  values: readonly (readonly [measured: number, published: number])[],
  sameDirection = false,
): Pick<Finding, 'holds' | 'sameDirection'> {
  const holds = values.every(([ours, theirs]) => Math.abs(ours - theirs) <= tolerance * theirs);
  return !holds && sameDirection ? { holds, sameDirection } : { holds };
}
