/** Verdicts on histories whose timestamps are too coarse, or contradict the lines. */

import { inRecordedOrder, ordersDisagree, placeOf } from 'porcupine-ts/history';
import type { CheckResult } from '#checkers/checker';
import { type History, loosenings, type ReadHistory } from '#packages/core/history/index';

export interface Checked {
  /** The ordering of the events that the result refers to. */
  readonly history: History;
  readonly result: CheckResult;
}

/**
 * A violation counts only if it holds in every order that the timestamps allow. Events with equal
 * timestamps were put in an arbitrary order, so a violation is checked again with fewer
 * constraints; if it disappears, the verdict is `unknown`.
 */
async function checkTies(
  read: ReadHistory,
  check: (history: History) => Promise<CheckResult>,
): Promise<Checked> {
  const { file, history, coarse } = read;
  const result = await check(history);
  if (result.valid !== false || coarse === undefined) return { history, result };
  for (const looser of loosenings(read)) {
    const again = await check(looser.history);
    if (again.valid === false) return { history: looser.history, result: again };
  }
  const reason = `the clock is too coarse: from ${placeOf(read.files ?? file, coarse.line)} on, several processes finish one operation and begin the next at the same time (${coarse.time} ns). The verdict depends on the order of these events. Record finer times, or number the events with an index`;
  return { history, result: { valid: 'unknown', reason } };
}

/** A verdict counts only if it holds in every order that the file may mean. */
export async function checkAllOrders(
  read: ReadHistory,
  check: (history: History) => Promise<CheckResult>,
): Promise<Checked> {
  const first = await checkTies(read, check);
  const other = first.result.valid === 'unknown' ? undefined : inRecordedOrder(read);
  if (other === undefined) return first;
  // Its explanation has the times of the file.
  const second = await checkTies(other, check);
  const { valid } = second.result;
  if (valid === first.result.valid || valid === 'unknown') return second;
  return { history: second.history, result: { valid: 'unknown', reason: ordersDisagree } };
}
