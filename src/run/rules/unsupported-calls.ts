/**
 * Which crashes and stalls an unsupported system call may have caused. The call would have worked
 * on Linux, so they are inconclusive. Most programs ignore such an error, and stay fully to blame.
 */

import { z } from 'zod';
import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { killsIn } from '#packages/core/metrics/strikes';
import type { Crash } from '#reports/run/results';
import {
  quotesError,
  type UnsupportedCall,
  unsupportedCodes,
} from '../../sim/runtime/kernel/unsupported-call.ts';

/** The `f` of the remark on a system call that the simulator lacks. */
export const unsupportedRemark = 'unsupported-call';

/** A process that repeats a call gets one remark in this time. */
export const remarkIntervalNs = 1e9;
/** So a program has at least a second to shut down. */
const givesUpWithinNs = 2 * remarkIntervalNs;
/** The times of log lines are rounded down to this. */
const logResolutionNs = 1e6;

const valueSchema = z.object({ call: z.string(), code: z.enum(unsupportedCodes) });

/** Its time is 0 if it failed while the cluster started. */
type Recorded = UnsupportedCall & Pick<Operation, 'time'>;

/** Returns the system calls that the simulator lacked, from the remarks of a history. */
export const unsupportedCallsIn = (history: History): Recorded[] =>
  remarksIn(history).flatMap(({ f, node = '', time, value }) => {
    const parsed = f === unsupportedRemark ? valueSchema.safeParse(value).data : undefined;
    return parsed === undefined ? [] : { ...parsed, node, time };
  });

/** The calls after which the same process received an operation that `counts`, and served it. */
function survivedCalls(history: History, counts: (op: Operation) => boolean): Set<string> {
  const exits = remarksIn(history).filter(({ f }) => f === 'node-exit' || f === 'node-stopped');
  const events = [
    ...unsupportedCallsIn(history),
    ...history.filter((op) => op.process !== 'nemesis' && counts(op)),
    ...exits.map(({ node, time }) => ({ ended: node, time })),
    ...killsIn(faultWindowsOf(history)).map(({ node, timeNs }) => ({ ended: node, time: timeNs })),
  ].sort((a, b) => a.time - b.time);
  const invokedNs = new Map<Operation['process'], number>();
  const survived = new Set<string>();
  let pending: Recorded[] = [];
  for (const event of events) {
    if ('ended' in event) pending = pending.filter(({ node }) => node !== event.ended);
    else if ('call' in event) {
      if (!pending.some(({ node, call }) => node === event.node && call === event.call))
        pending.push(event);
    } else if (event.type === 'invoke') invokedNs.set(event.process, event.time);
    else if (event.type === 'ok') {
      for (const { node, call, time } of pending) {
        const isLater = node === event.node && time < (invokedNs.get(event.process) ?? 0);
        if (isLater || time === 0) survived.add(call);
      }
    }
  }
  return survived;
}

/**
 * For each crash, the calls at which its node gave up. They failed just before, and either the
 * crash quotes their error, or no process has started or served after them. One panic causes
 * others, so they also explain the node's next crashes.
 */
export function callsBehindCrashes(
  history: History,
  crashes: readonly Crash[],
): UnsupportedCall[][] {
  const calls = unsupportedCallsIn(history);
  if (calls.length === 0 || crashes.length === 0) return crashes.map(() => []);
  const survived = survivedCalls(history, () => true);
  for (const { call, time } of calls) if (time === 0) survived.add(call);
  const timeOf = ({ timeMs = Number.NaN }: Crash): number => Math.max(0, timeMs * 1e6);
  const follows = (crash: Crash, node: string, time: number): boolean =>
    crash.node === node &&
    time < timeOf(crash) + logResolutionNs &&
    timeOf(crash) <= time + givesUpWithinNs;
  const direct = crashes.map((crash) => {
    const recent = calls.filter(({ node, time }) => follows(crash, node, time));
    const quoted = recent.filter((one) => quotesError(crash.message, one));
    return quoted.length > 0 ? quoted : recent.filter(({ call }) => !survived.has(call));
  });
  return crashes.map((crash) =>
    crashes.flatMap((first, i) => (follows(crash, first.node, timeOf(first)) && direct[i]) || []),
  );
}

/**
 * The calls that may have kept the cluster from serving. Either they failed during the stall and
 * the responses quote their error, or no process has served a write after them.
 */
export function callsBehindStall(
  history: History,
  reason: string,
  [fromNs, untilNs]: readonly [number, number] = [0, 0],
): UnsupportedCall[] {
  const calls = unsupportedCallsIn(history).filter(({ time }) => untilNs === 0 || time <= untilNs);
  if (calls.length === 0) return [];
  const quoted = calls.filter(
    (one) => one.time + givesUpWithinNs >= fromNs && quotesError(reason, one),
  );
  if (quoted.length > 0) return quoted;
  const survived = survivedCalls(history, (op) => !isReadOnly(op));
  return calls.filter(({ call }) => !survived.has(call));
}
