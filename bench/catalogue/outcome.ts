/** What one hunt of a bug or a twin has shown. */

import { activeTestsNeeded } from '#reports/hunt/coverage';
import type { HuntResult } from '#src/batch/formats/hunt-result';

/**
 * `late`: a test failed while the hunt was stopping, after its budget. `unconfirmed`: the failing
 * test does not pass with the twin either.
 */
export type Outcome = 'found' | 'late' | 'unconfirmed' | 'passed' | 'inconclusive' | 'error';

export interface Hunted {
  readonly outcome: Outcome;
  /** The tests that ran, including the rest of the failing test's batch. */
  readonly tests: number;
  /** The CPU time until the first failure, or the end of the budget. */
  readonly cpuSeconds: number;
  /** The CPU time until the command exited. */
  readonly totalCpuSeconds: number;
  readonly situations: Readonly<Record<'reached' | 'missed', readonly string[]>>;
  /** The seed and the signature of the failure. */
  readonly seed?: number | undefined;
  readonly signature?: string | undefined;
}

export interface Ending {
  /** What the hunt printed, if anything. */
  readonly result: Partial<HuntResult> | undefined;
  readonly hasRepro: boolean;
  /** Whether the CPU budget interrupted the hunt. */
  readonly isSpent: boolean;
}

export function outcomeOf({ result = {}, hasRepro, isSpent }: Ending): Outcome {
  const { valid, runs, idle = 0, undecided = 0, harnessErrors, harnessFailure } = result;
  if (hasRepro) return isSpent ? 'late' : 'found';
  if (valid === false) return isSpent ? 'late' : 'error';
  if (harnessErrors || harnessFailure !== undefined) return 'error';
  if (runs === undefined) return isSpent ? 'inconclusive' : 'error';
  // An interrupted hunt is never valid, so its counts decide.
  const hasPassed = isSpent
    ? undecided === 0 && runs - idle >= activeTestsNeeded(runs)
    : valid === true;
  return hasPassed ? 'passed' : 'inconclusive';
}
