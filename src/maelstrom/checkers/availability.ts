/** Checks the fraction of operations that succeeded. */

import type { ShippedChecker } from '#checkers/checker';
import { successes } from '#checkers/observe';
import { countOperations } from './operations.ts';

/** `least`: the required fraction, from 0 to 1. */
export const availability = (least: number): ShippedChecker => ({
  name: 'availability',
  summary: 'the required fraction of operations succeeded',
  observationIn: successes('successful operations'),
  check({ history }) {
    const { all, ok } = countOperations(history);
    if (all === 0) return { valid: 'unknown', reason: 'there were no operations' };
    const okFraction = ok / all;
    if (okFraction >= least) return { valid: true, okFraction };
    const reason = `${ok} of ${all} operations succeeded, and at least ${least * 100} % have to`;
    return { valid: false, reason, okFraction };
  },
});
