/** How long the goroutines of async nodes are still delayed after a test's faults have ended. */

import type { TestSpec } from '../../../system-kind/spec.ts';
import { hasMinimalFinalPhase } from '../../../system-kind/step-loop.ts';

/**
 * The limits of that period. The rest of the recovery timeout must suffice for a correct cluster.
 */
const limits = { electionTimeouts: 8, shareOfRecovery: 1 / 6 };

/**
 * Returns how long goroutine delays outlast the faults. They do so because nodes install most
 * snapshots while they catch up. Returns 0 if the final phase checks more than eventual progress,
 * because a delay may cause an election.
 */
export function stallsAfterFaultsMs(spec: TestSpec, electionTimeoutMs: number): number {
  if (!hasMinimalFinalPhase(spec) || spec.finalChecks?.includes('idle')) return 0;
  return Math.min(
    limits.electionTimeouts * electionTimeoutMs,
    limits.shareOfRecovery * spec.recoveryTimeoutMs,
  );
}
