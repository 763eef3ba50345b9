/** Reconciles the timestamps of a history with the order of its lines. */

import type { Warning } from './collector.ts';
import { isByProcess } from './stamps.ts';
import { arrangeTicks, type CoarseTick, type Draft } from './ticks.ts';

/** What was observed about the timestamps while reading. */
export interface Times {
  /**
   * Every operation has an index, or none has a time: the order of the lines is the order of
   * events.
   */
  readonly isOrdered: boolean;
  /** Some operations of clients have no time. */
  readonly hasGaps: boolean;
  readonly wentBack: boolean;
  readonly hasTies: boolean;
  readonly hasFractions: boolean;
}

export interface Settled {
  readonly warnings: readonly Warning[];
  readonly coarse?: CoarseTick;
}

/** Enough resolution for fractional seconds or milliseconds. */
const nsPerUnit = 1e9;

/** Reconciles times and order, in place. */
export function settle(
  file: string,
  history: Draft[],
  lines: number[],
  { isOrdered, hasGaps, wentBack, hasTies, hasFractions }: Times,
): Settled {
  if (hasFractions) toIntegers(history);
  const warnings: Warning[] = [];
  if (wentBack) {
    const isGrouped = isByProcess(history);
    if (isOrdered || hasGaps || !(isGrouped || isOrderedWithinProcesses(history))) {
      return { warnings: [clampBackwardTimes(file, history, lines, isOrdered)] };
    }
    sortByTime(history, lines);
    const what = isGrouped
      ? 'it lists the operations process by process; they were sorted by time'
      : 'its lines were sorted by time; if they were in the true order, number them with an index';
    warnings.push({ kind: 'sorted-by-time', message: `${file}: ${what}` });
  }
  if (isOrdered || hasGaps || !(hasTies || wentBack)) return { warnings };
  // A time that is always 0 carries no information.
  if (history[0]?.time === 0 && history.at(-1)?.time === 0) return { warnings };
  const coarse = arrangeTicks(history, lines);
  return { warnings, ...(coarse === undefined ? {} : { coarse }) };
}

function toIntegers(history: readonly Draft[]): void {
  const first = history.reduce((least, { time }) => Math.min(least, time), Infinity);
  for (const op of history) op.time = Math.round((op.time - first) * nsPerUnit);
}

/** Otherwise the clock has jumped, or one process stands for several clients. */
function isOrderedWithinProcesses(history: readonly Draft[]): boolean {
  const latest = new Map<Draft['process'], number>();
  for (const { process, time } of history) {
    if (process !== 'nemesis' && time < (latest.get(process) ?? time)) return false;
    latest.set(process, time);
  }
  return true;
}

export function sortByTime(history: Draft[], lines: number[]): void {
  const order = Array.from(history, (op, i) => ({ op, line: lines[i] as number }));
  order.sort((a, b) => a.op.time - b.op.time);
  const first = Math.min(0, order[0]?.op.time ?? 0);
  for (const [i, { op, line }] of order.entries()) {
    op.index = i;
    op.time -= first;
    history[i] = op;
    lines[i] = line;
  }
}

export const ambiguousOrder = (cause: string): Warning => ({
  kind: 'ambiguous-order',
  message: `${cause}; a verdict must hold both in the order of the lines and in that of the times`,
});

/** Raises each timestamp that goes backwards to the running maximum. */
function clampBackwardTimes(
  file: string,
  history: readonly Draft[],
  lines: readonly number[],
  isOrdered: boolean,
): Warning {
  let latest = 0;
  let count = 0;
  let mostNs = 0;
  let first = 0;
  for (const [i, op] of history.entries()) {
    if (op.time >= latest) {
      latest = op.time;
      continue;
    }
    if (count === 0) first = lines[i] ?? 0;
    count += 1;
    mostNs = Math.max(mostNs, latest - op.time);
    if (!isOrdered) op.recordedTime = op.time;
    op.time = latest;
  }
  const more = count > 1 ? ` and on ${count - 1} more lines` : '';
  const found = `${file}:${first}: time goes backwards here${more}, by up to ${mostNs} ns`;
  if (!isOrdered) return ambiguousOrder(found);
  const message = `${found}; the order of the lines was taken as the truth`;
  return { kind: 'time-went-back', line: first, message };
}
