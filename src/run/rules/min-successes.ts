/** The user's own condition for a pass: `--min-successes`. */

import type { Checker, CheckResult } from '#checkers/checker';
import type { History } from '#packages/core/history/operation';
import { plural } from '#reports/kit/text';
import { phaseStartNs } from '../execute/phase-marks.ts';

/**
 * Returns an inconclusive result if fewer than `least` operations succeeded. The final phase does
 * not count, because its requests are repeated until they succeed.
 */
export function checkSuccesses(history: History, least: number): CheckResult {
  const finalNs = phaseStartNs(history, 'final') ?? Infinity;
  let count = 0;
  for (const { type, process, time } of history) {
    if (type === 'ok' && process !== 'nemesis' && time <= finalNs) count += 1;
  }
  if (count >= least) {
    return {
      valid: true,
      observation: { kind: 'observed', counts: { 'successful operations': count } },
    };
  }
  const reason = `${plural(count, 'operation')} of the workload succeeded, but --min-successes requires ${least}`;
  return { valid: 'unknown', provesNothing: true, reason };
}

/** Returns the checker of `--min-successes`, which applies `checkSuccesses`. */
export const minSuccesses = (least: number): Checker => ({
  name: 'min-successes',
  summary: 'enough operations succeeded',
  check: ({ history }) => checkSuccesses(history, least),
});
