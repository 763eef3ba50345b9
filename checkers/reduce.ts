/**
 * Witness minimization: finds a minimal part of an invalid history that shows the same anomaly,
 * without running the test again. Each checker says what may be removed, so that the removal never
 * causes the violation:
 *
 * - a read-only operation: an order that explains the history also explains the rest;
 * - a write that no remaining operation observes: its readers are gone;
 * - the results of a transaction: an order that explains them also explains that it committed.
 *
 * A rule therefore tags what each operation writes and observes, and an operation may be removed
 * only if no remaining one observes a tag that it writes. A failed operation wrote nothing, but if
 * its write was observed, it is part of the proof and stays.
 */

import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { processOf } from '#packages/core/history/source';
import type { CheckContext, Checker, CheckResult } from './checker.ts';
import type { ReductionRule } from './effects.ts';
import { when } from './found.ts';
import { listedName } from './listed-name.ts';
import { brief } from './lists.ts';
import { explainedByFailures } from './recorded-as-failed.ts';
import { type Reduced, reduceHistory } from './reduction.ts';

/**
 * Minimization takes at most this long, and at most `reductionShare` of the check's remaining time.
 */
const reductionMsMax = 2000;
const reductionShare = 0.5;
/** A witness lists at most this many operations, and counts the rest. */
const listedMax = 12;
/**
 * If time runs out with more operations left than this, the original anomaly is more informative.
 */
const leftMax = 100;

/** `isWhole`: its result was not erased. */
function line({ invoke, completion }: Pair, isWhole: boolean): string {
  const { f, key } = invoke;
  const answer = completion?.type === 'ok' ? completion.value : undefined;
  const value = answer === undefined ? invoke.value : answer;
  const what = [f, key, value === undefined ? undefined : brief(value)].filter(
    (part) => part !== undefined,
  );
  const name = listedName(invoke);
  if (name !== undefined) {
    const note = completion?.type === 'fail' ? ', aborted' : isWhole ? '' : ', whatever it read';
    return `  ${name}: ${brief(value)}${note}`;
  }
  const outcome =
    completion?.type === 'ok'
      ? `from ${when(invoke, completion)} to ${when(completion, invoke)}${isWhole ? '' : ', whatever it read'}`
      : completion?.type === 'fail'
        ? `invoked at ${when(invoke, completion)}, failed at ${when(completion, invoke)}`
        : `from ${when(invoke)} on, indeterminate`;
  return `  ${what.join(' ')} by process ${processOf(invoke)}, ${outcome}`;
}

function inWords({ history, isSmallest }: Reduced, all: History): string {
  const kept = pairs(history);
  const isWhole = ({ completion }: Pair) =>
    completion?.value !== undefined || all[completion?.index ?? -1]?.value === undefined;
  const few = kept.slice(-listedMax).map((pair) => line(pair, isWhole(pair)));
  const more =
    kept.length > listedMax ? [`  ${kept.length - listedMax} earlier ones, and then`] : [];
  const claim = isSmallest ? 'and each of them is needed' : 'minimized as far as time allowed';
  return [
    `Of the ${pairs(all).length} operations these ${kept.length} alone show it, ${claim}:`,
    ...more,
    ...few,
  ].join('\n');
}

/**
 * Wraps a checker so that its first anomaly gets a minimal witness, which the explanation lists.
 */
const explainedByReduction = (checker: Checker, rule: ReductionRule): Checker => ({
  ...checker,
  async check(context: CheckContext): Promise<CheckResult> {
    const startedMs = performance.now();
    const result = await checker.check(context);
    const [first, ...others] = result.anomalies ?? [];
    if (result.valid !== false || first === undefined) return result;
    const left = context.timeLimitMs - (performance.now() - startedMs);
    const timeLimitMs = Math.min(reductionMsMax, left * reductionShare);
    const reduced = await reduceHistory(context.history, first, { checker, rule, timeLimitMs });
    const isSmall = reduced && (reduced.isSmallest || pairs(reduced.history).length <= leftMax);
    if (reduced === undefined || !isSmall) return result;
    if (rule.isFaithful?.(first, reduced.anomaly) === false) return result;
    const operations = pairs(context.history).length;
    const explanation = `${reduced.anomaly.explanation}\n${inWords(reduced, context.history)}`;
    return {
      ...result,
      anomalies: [{ ...reduced.anomaly, explanation, operations: reduced.history }, ...others],
      reduced: {
        from: operations,
        to: pairs(reduced.history).length,
        isSmallest: reduced.isSmallest,
      },
    };
  },
});

/**
 * Adds a minimal witness if the checker has a reduction rule, and names a failed operation that
 * would explain the anomaly.
 */
export const withReduction = (checker: Checker): Checker =>
  explainedByFailures(
    checker.reduction === undefined ? checker : explainedByReduction(checker, checker.reduction),
  );
