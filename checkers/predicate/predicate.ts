/**
 * Transactions with predicate reads. In Adya's model a predicate read depends on a version of every
 * row that could match it, also of those that do not exist. The history translates into one of
 * list-append. That is costly, so only the transactions for which `serial.ts` finds no serial order
 * are translated.
 */

import { isHeapFull } from 'porcupine-ts/history';
import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import type { CheckContext, CheckResult, ShippedChecker } from '../checker.ts';
import type { CheckerKind } from '../kind.ts';
import { memoryLeft } from '../memory.ts';
import { successes } from '../observe.ts';
import { Budget, LimitReached, limitInWords } from '../transactions/budget.ts';
import { consistencyOption } from '../transactions/checker.ts';
import { type ConsistencyModel, consistencyModel, orderOf } from '../transactions/models.ts';
import { combined, type Task } from './batch.ts';
import { checkWithCounts } from './count-search.ts';
import { groupsOf } from './groups.ts';
import { provesSerializable } from './serial.ts';
import { provesSerializableWithCounts } from './serial-counts.ts';
import { isOpenCount, recordedSteps } from './steps.ts';

export interface PredicateOptions {
  /** Names of `consistencyModels` or their aliases. Default strict-serializable. */
  readonly consistencyModels?: readonly string[];
}

/** The translation of about this many transactions is in memory at a time. */
const batchSize = 1000;

const hasOpenCount = (pair: Pair): boolean =>
  recordedSteps(pair).some((_, at, steps) => isOpenCount(steps, at));

/**
 * Groups without a common row are checked separately. That is exact also under real-time order,
 * which is an interval order: a cycle with two real-time edges has a shortcut. Session order is
 * not, so there one group without a proof sends all to the full check.
 */
function* partialResults(history: History, task: Task): Generator<CheckResult> {
  const order = orderOf(task.models);
  let all: readonly Pair[] | undefined;
  let batch: Pair[] = [];
  const withCounts: number[][] = [];
  // A long history creates its pairs on each access.
  const load = (positions: readonly number[]): Pair[] =>
    positions.map((position) => {
      task.budget.step(8);
      return all?.[position] as Pair;
    });
  let hasProof = false;
  for (const group of groupsOf(history, task.budget)) {
    if (provesSerializable(group, order !== '', task.budget)) {
      hasProof ||= group.some((one) => one.hasSelected);
      continue;
    }
    all ??= pairs(history);
    const positions = group.map(({ position }) => position);
    const members = load(positions);
    const counting = members.filter(hasOpenCount);
    const isObserved = counting.some(({ completion }) => completion?.type === 'ok');
    if (isObserved && provesSerializableWithCounts(members, task.budget)) {
      hasProof = true;
      continue;
    }
    if (order === '-process') {
      yield checkWithCounts(load([...all.keys()]), task);
      return;
    }
    if (counting.length > 0) withCounts.push(positions);
    else batch = batch.concat(members);
    if (batch.length < batchSize) continue;
    yield checkWithCounts(batch, task);
    batch = [];
  }
  yield checkWithCounts(batch, task);
  // These may need a search, which must not use up the time of the others.
  for (const positions of withCounts) yield checkWithCounts(load(positions), task);
  if (hasProof) yield { valid: true };
}

async function check(
  { history, timeLimitMs }: CheckContext,
  models: readonly ConsistencyModel[],
): Promise<CheckResult> {
  const budget = new Budget(performance.now() + timeLimitMs, () => performance.now(), isHeapFull);
  const memoryLimitBytes = memoryLeft();
  let result: CheckResult | undefined;
  try {
    for (const part of partialResults(history, { models, budget }))
      result = combined(result ? [result, part] : [part]);
    return result as CheckResult;
  } catch (error) {
    if (!(error instanceof LimitReached)) throw error;
    const reason = `the check does not fit into ${limitInWords(error.limit, { timeLimitMs, memoryLimitBytes })}`;
    return result?.valid === false
      ? result
      : { valid: 'unknown', reason, limitedBy: error.limit, anomalies: [] };
  }
}

const summary =
  'transactions with range reads: no phantom or cycle that the consistency model forbids';

/**
 * Checks transactions of inserts, deletes, range reads and counts against consistency models.
 *
 * Throws BadInput for an unknown consistency model; `check` throws it for other operations.
 */
export function predicate({ consistencyModels }: PredicateOptions = {}): ShippedChecker {
  const models = (consistencyModels ?? ['strict-serializable']).map(consistencyModel);
  return {
    name: 'predicate',
    summary,
    observationIn: successes('transactions checked'),
    check: (context) => check(context, models),
  };
}

export const predicateKind: CheckerKind<PredicateOptions> = {
  name: 'predicate',
  summary,
  options: { consistencyModels: consistencyOption },
  create: predicate,
};
