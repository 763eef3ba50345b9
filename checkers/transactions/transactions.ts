/** The transactions of a history, numbered in invocation order. */

import { BadInput } from '#packages/core/errors';
import type { History, Operation } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { describeOperation, show } from '#packages/core/history/source';
import type { Budget } from './budget.ts';

/** `info` is indeterminate. It counts as committed once one of its writes was read. */
export type Status = 'ok' | 'info' | 'fail';

/** `[f, key, value]`. */
export type Step = readonly [f: string, key: unknown, value: unknown];

export interface Transaction {
  readonly invoke: Operation;
  readonly completion: Operation | undefined;
  readonly status: Status;
  /** From the completion if known, else from the invocation, whose reads have no values. */
  readonly steps: readonly Step[];
  /** It is known to have committed, and its reads have their results. */
  readonly isAnswered: boolean;
}

/** The names of the steps of one kind of transaction. */
export interface StepNames {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** Throws BadInput for operations that are not transactions, and for steps that `names` lacks. */
export function transactionsOf(history: History, names: StepNames, budget: Budget): Transaction[] {
  const check = stepChecker(names);
  return pairs(history).map(({ invoke, completion }) => {
    check(invoke);
    const answer = completion?.type === 'ok' ? completion.value : undefined;
    const isAnswered = answer !== undefined && answer !== null;
    if (isAnswered) check(completion as Operation);
    const status =
      completion?.type === 'ok' || completion?.type === 'fail' ? completion.type : 'info';
    const steps = (isAnswered ? answer : invoke.value) as readonly Step[];
    budget.step(1 + steps.length);
    return { invoke, completion, status, steps, isAnswered };
  });
}

function stepChecker(names: StepNames): (op: Operation) => void {
  const known = [...names.reads, ...names.writes];
  const [read, write] = [names.reads[0], names.writes[0]];
  const allowed = `a list of steps, such as [["${write}", "x", 1], ["${read}", "y", null]]`;
  const bad = (op: Operation, problem: string): BadInput =>
    new BadInput(
      `operation ${op.index}, ${describeOperation(op)}: ${problem}. Allowed: ${allowed}. Choose the model that fits the history.`,
    );
  return (op) => {
    if (!Array.isArray(op.value)) throw bad(op, 'not a transaction');
    for (const step of op.value as readonly unknown[]) {
      if (
        !Array.isArray(step) ||
        step.length < 2 ||
        step.length > 3 ||
        !known.includes(step[0] as string)
      ) {
        throw bad(op, `step ${show(step)}`);
      }
    }
  };
}
