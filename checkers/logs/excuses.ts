/** Which fatal log lines the faults of a run explain. */

import { isThreadPanic, mayBeDeliberate } from '#packages/core/fatal-lines';
import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { Report } from './reports.ts';

/** The `value` of an exit that a disk fault caused: the lines of its process, numbered from 1. */
export interface ExitLines {
  readonly logLines: readonly [from: number, to: number];
}

export const isFaultExit = ({ f }: Operation): boolean => f === 'node-stopped' || f === 'node-lost';

/** Without a range of lines, `error` is the one line that the node logged. */
function covers({ error, value }: Operation, { text, number }: Report): boolean {
  const [from, to] = (value as Partial<ExitLines> | undefined)?.logLines ?? [0, 0];
  return error === text || (from <= number && number <= to);
}

const diskError = /input\/output error|no space left on device|\bEIO\b|\bENOSPC\b/i;

export function excusesIn(history: History): (node: string, report: Report) => boolean {
  const exits = remarksIn(history).filter(isFaultExit);
  let withDiskFault: readonly string[] | undefined;
  return (node, report) => {
    if (exits.some((exit) => exit.node === node && covers(exit, report))) return true;
    const hasGivenUp = mayBeDeliberate(report.kind) || isThreadPanic(report.text);
    if (!hasGivenUp || !diskError.test(report.lines.join('\n'))) return false;
    withDiskFault ??= faultWindowsOf(history).flatMap(({ kind, resolved, parameters }) =>
      kind === 'disk' && Object(parameters).mode !== 'slow' ? resolved : [],
    );
    return withDiskFault.includes(node);
  };
}
