/** Dumps the nodes' threads at each stall during the workload, which the heal may end. */

import type { History } from '#packages/core/history/operation';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { phaseStartNs } from '../execute/phase-marks.ts';
import type { RunningTest } from '../execute/running-test.ts';
import { evidenceIn } from '../rules/all.ts';
import { calmMajorityServes, stallLimitMs } from '../rules/calm-majority.ts';

/** In a shrunk test, the fault ends as soon as the stall has reached its limit. */
const limitFraction = 0.75;
const checksPerLimit = 6;
const recentRecords = 200;

/** Far cheaper than the rule, which reads the whole history. */
function areWritesFailing(history: History, sinceNs: number): boolean {
  const writes = history
    .slice(-recentRecords)
    .filter((op) => op.process !== 'nemesis' && op.time > sinceNs && !isReadOnly(op));
  return writes.length > 0 && writes.every(({ type }) => type !== 'ok');
}

/**
 * Returns a function that dumps the nodes' threads when the workload stalls, or undefined if the
 * test has no such dumps. Call it for each operation: a timer would change a simulation.
 */
export function watchStalls({ spec, stage, recorder }: RunningTest): (() => void) | undefined {
  const { dumpThreads, timeline } = stage;
  // An open loop overloads the system on purpose.
  if (dumpThreads === undefined || spec.openLoop) return undefined;
  const recoveryTimeoutMs = limitFraction * stallLimitMs(spec);
  const limitNs = recoveryTimeoutMs * 1e6;
  let [dueNs, seen] = [limitNs, 0];
  return () => {
    const nowNs = timeline.nowNs();
    if (nowNs < dueNs) return;
    dueNs = nowNs + limitNs / checksPerLimit;
    const history = recorder.operations;
    if (!areWritesFailing(history, nowNs - limitNs / 2)) return;
    if (phaseStartNs(history, 'heal') !== undefined) return;
    const evidence = evidenceIn({ spec: { ...spec, recoveryTimeoutMs }, history });
    const { length } = calmMajorityServes.check(evidence);
    if (length > seen) void dumpThreads('workload', nowNs);
    seen = Math.max(seen, length);
  };
}
