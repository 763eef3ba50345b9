/**
 * Finds the reports in a node's log that only follow from an earlier one, such as a poisoned lock.
 */

import { consequenceIn } from '#packages/core/fatal-lines';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { isFaultExit } from './excuses.ts';
import type { Report } from './reports.ts';

/** The faults after which a node may run as a new process. */
const restartingKinds = ['kill', 'power-loss', 'damage', 'upgrade', 'membership'];

/** A log does not show where a process ends. Without times, any restart may lie between. */
function mayHaveRestarted(history: History, node: string, first: Report, later: Report): boolean {
  const [fromNs, untilNs] = [1e6 * (first.timeMs ?? -Infinity), 1e6 * (later.timeMs ?? Infinity)];
  const ends = [
    ...remarksIn(history)
      .filter((op) => op.node === node && (isFaultExit(op) || op.f === 'outage'))
      .map(({ time }) => ({ startNs: time, endNs: time })),
    ...faultWindowsOf(history).filter(
      ({ kind, resolved }) => restartingKinds.includes(kind) && resolved.includes(node),
    ),
  ];
  return ends.some(({ startNs, endNs }) => startNs <= untilNs && endNs >= fromNs);
}

/**
 * Returns a function that takes a node's reports in order, and returns for each the report that has
 * caused it. That is the report itself, unless it is the consequence of an earlier one.
 */
export function causesIn(history: History, node: string): (report: Report) => Report {
  let first: Report | undefined;
  return (report) => {
    const consequence = consequenceIn(report.lines.join('\n'));
    if (first && consequence === 'certain') return first;
    if (first && consequence && !mayHaveRestarted(history, node, first, report)) return first;
    // A lost connection is no failure that could spread.
    if (!report.mayBeHandler) first = report;
    return report;
  };
}
