/** How long the goroutines of async nodes keep stalling after a test's faults. */

import type { TestSpec } from '../../../system-kind/spec.ts';
import { hasMinimalFinalPhase } from '../../../system-kind/step-loop.ts';

/** The rest of the recovery timeout must suffice for a correct cluster. */
const limits = { electionTimeouts: 8, shareOfRecovery: 1 / 6 };

/**
 * Nodes install most snapshots while they catch up, so stalls outlast the faults. Returns 0 if the
 * final phase checks more than eventual progress, because a stall may cause an election.
 */
export function stallsAfterFaultsMs(spec: TestSpec, electionTimeoutMs: number): number {
  if (!hasMinimalFinalPhase(spec) || spec.finalChecks?.includes('idle')) return 0;
  return Math.min(
    limits.electionTimeouts * electionTimeoutMs,
    limits.shareOfRecovery * spec.recoveryTimeoutMs,
  );
}
