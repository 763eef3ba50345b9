/** Explains a failure that follows the restart of a node whose state is only in memory. */

import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { listed } from '#reports/kit/text';
import { outageRemarks } from '../../system-kind/tolerance.ts';
import { hasOwnIo } from '../../systems/index.ts';
import { membersAt } from '../execute/member-marks.ts';
import type { Recorded } from '../folder/recorded.ts';
import { nodesOf } from '../spec/build-spec.ts';

const restartingFaults = ['kill', 'power-loss', 'upgrade'];

/** The nodes that a fault or a final check had restarted by this time. */
export function restartedNodes(history: History, untilNs = Infinity): string[] {
  const byFaults = faultWindowsOf(history)
    .filter(({ kind, outcome }) => restartingFaults.includes(kind) && outcome.kind === 'installed')
    .flatMap<{ node: string; endNs: number }>(
      ({ strikes, resolved, endNs }) => strikes ?? resolved.map((node) => ({ node, endNs })),
    )
    .flatMap(({ node, endNs }) => (endNs <= untilNs ? node : []));
  const [, restarted] = outageRemarks.kill;
  const byChecks = remarksIn(history)
    .filter(({ f, value, time }) => f === 'outage' && value === restarted && time <= untilNs)
    .flatMap(({ node }) => node ?? []);
  return [...new Set([...byFaults, ...byChecks])].sort();
}

/**
 * Returns the advice for a failure that missing storage may explain. Returns undefined unless a
 * node restarted before the failure, and stored nothing in the test.
 */
export function neverStoredAdvice(
  { spec, history, circumstances: { neverStored = [] } }: Recorded,
  failedAtMs = Infinity,
): string | undefined {
  const nodes = restartedNodes(history, failedAtMs * 1e6).filter((node) =>
    neverStored.includes(node),
  );
  if (nodes.length === 0) return undefined;
  const [place, remedy] = hasOwnIo(spec.system)
    ? [' in the data directory', 'Keep its state there']
    : ['', "Store its state with the glue's `write`, and restore it from `records` at the start"];
  const fact = `${listed(nodes)} restarted before this failure, and never stored anything${place} during the test`;
  // The program has storage, and this node may have had nothing to store yet.
  if (membersAt(history, nodesOf(spec)).some((node) => !neverStored.includes(node)))
    return `${fact}, although other nodes did. Check that a node stores what it acknowledges.`;
  return `${fact}. A restart erases a node's memory. ${remedy}; or, if it need not survive restarts, add \`excludeFaults: [kill]\` to the adapter.`;
}
