/**
 * An algorithm that can check any prefix of a history, so that bisection finds the first violation.
 */

import type { ChainVerdict } from './chains.ts';

/** Operations 0 .. required - 1 are the required ones in return order; the rest are optional. */
export interface Decider {
  readonly required: number;
  /** The verdict on the first `required` operations by return, and those called until then. */
  decide(required: number): ChainVerdict;
}
