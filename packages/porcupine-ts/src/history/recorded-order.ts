/**
 * The second reading of a history whose lines contradict timestamps that cannot be trusted either.
 * A verdict counts only if both readings give it.
 */

import { sortByTime } from './clock.ts';
import type { ReadHistory } from './reader.ts';
import { arrangeTicks, type Draft } from './ticks.ts';

export const ordersDisagree =
  'the lines are not in the order of their times, and the verdict depends on which order is true. Sort the lines by time or, if they are in the true order, number them with an index';

/** The events in the order of their `recordedTime`; undefined if their order is not in doubt. */
export function inRecordedOrder(read: ReadHistory): ReadHistory | undefined {
  if (!read.warnings.some(({ kind }) => kind === 'ambiguous-order')) return undefined;
  let last = read.history.reduce(
    (most, { process }) => (process === 'nemesis' ? most : Math.max(most, process)),
    -1,
  );
  const latest = new Map<number, { readonly process: number; readonly time: number }>();
  const history = read.history.map((op: Draft): Draft => {
    const { recordedTime = op.time, ...rest } = op;
    if (op.process === 'nemesis') return { ...rest, time: recordedTime };
    const before = latest.get(op.process) ?? { process: op.process, time: -Infinity };
    // A process is sequential, so an operation that began before its last one ended gets another.
    const overlaps = op.type === 'invoke' && recordedTime < before.time;
    const process = overlaps ? ++last : before.process;
    const time = overlaps ? recordedTime : Math.max(recordedTime, before.time);
    latest.set(op.process, { process, time });
    const name = process === op.process ? {} : { processName: String(op.process) };
    return { ...name, ...rest, process, time };
  });
  const lines = [...read.lines];
  sortByTime(history, lines);
  const coarse = arrangeTicks(history, lines);
  return { ...read, history, lines, ...(coarse === undefined ? {} : { coarse }) };
}
