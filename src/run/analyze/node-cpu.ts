/** What `--node-cpu` means for a verdict. */

import type { History } from '#packages/core/history/operation';
import { nodeCpuIn } from '#packages/core/metrics/node-cpu';
import type { Finding } from './findings.ts';

/**
 * Returns an inconclusive finding for each node that used more CPU time than `--node-cpu` allows.
 */
export function exceededAllowances(history: History): Finding[] {
  const { cores, nodes = {} } = nodeCpuIn(history) ?? {};
  return Object.entries(nodes)
    .filter(([, { isHeld }]) => !isHeld)
    .map(([node, { usedCores }]) => ({
      kind: 'fault-missing',
      valid: 'unknown',
      reason: `--node-cpu ${cores} did not hold: ${node} used ${usedCores.toPrecision(2)} cores`,
    }));
}

/** A stall is inconclusive if a node may have been stopped for this fraction of it. */
const starvedFraction = 0.25;

/**
 * Makes a stall inconclusive if `--node-cpu` stopped a node for long enough to explain it. A
 * correct cluster can stall for lack of CPU time. After the healing it is no longer throttled.
 */
export function unlessThrottled(history: History, stalls: readonly Finding[]): readonly Finding[] {
  const throttle = stalls.length === 0 ? undefined : nodeCpuIn(history);
  if (throttle === undefined) return stalls;
  const { cores, span, nodes } = throttle;
  const stopped = Math.max(...Object.values(nodes).map((use) => use.stopped));
  return stalls.map((stall) => {
    if (stall.valid !== false || stall.duringNs === undefined) return stall;
    const [fromNs, toNs] = stall.duringNs;
    if (stopped * (span.toNs - span.fromNs) < starvedFraction * (toNs - fromNs)) return stall;
    const [what] = stall.reason.split('\n');
    const reason = `${what}, but nodes had used up --node-cpu ${cores}: raise it, or lower the load`;
    return { kind: stall.kind, valid: 'unknown', reason };
  });
}
