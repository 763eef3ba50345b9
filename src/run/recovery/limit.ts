/**
 * The recovery limit: how long a healed cluster may go without the progress that a probe awaits.
 */

import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { stallMsOf } from '../../system-kind/stall.ts';
import type { Recovery } from './recovery.ts';

/**
 * The recovery timeout, extended for a wait that depends on the nodes' own timers. A short timeout
 * need not allow for elections, and peers that reconnect with exponential backoff may wait about as
 * long as the outage lasted. The limit is recorded, so that a failure can name it.
 */
export function withRecoveryLimit(recovery: Recovery, outageMs = 0): Recovery {
  const { run, electionTimeoutMs, plan } = recovery;
  const { opTimeoutMs, recoveryTimeoutMs } = run.spec;
  const ms = Math.max(recoveryTimeoutMs, stallMsOf(electionTimeoutMs, plan.limits)) + outageMs;
  if (plan.limits === 'lenient') recovery.record({ kind: 'limit', ms });
  return { ...recovery, patience: { opTimeoutMs, recoveryTimeoutMs: ms } };
}

/** The longest time without a moment free of faults. */
export function longestOutageMs(history: History): number {
  const windows = faultWindowsOf(history).filter(({ outcome }) => outcome.kind !== 'skipped');
  let [fromNs, untilNs, longestNs] = [0, 0, 0];
  for (const { startNs, endNs } of windows.toSorted((a, b) => a.startNs - b.startNs)) {
    if (startNs > untilNs) fromNs = startNs;
    untilNs = Math.max(untilNs, endNs);
    longestNs = Math.max(longestNs, untilNs - fromNs);
  }
  return longestNs / 1e6;
}
