/** Builds the checker of one kind of transactions. */

import type { ShippedChecker } from '../checker.ts';
import type { ModelOption } from '../kind.ts';
import { memoryLeft } from '../memory.ts';
import { counted } from '../observe.ts';
import { answeredTransactions } from './effects.ts';
import type { TransactionKind } from './inference.ts';
import { judge } from './judge.ts';
import { probeFrom } from './limits.ts';
import { consistencyModel } from './models.ts';

export interface TransactionsOptions {
  /** Names of `consistencyModels` or their aliases. Default strict-serializable. */
  readonly consistencyModels?: readonly string[];
  /**
   * The memory that the check may use besides the history. Default: the free heap of this process.
   */
  readonly memoryLimitBytes?: number;
  /**
   * Whether a valid verdict names the indeterminate transactions that took effect. Default false.
   */
  readonly isSingle?: boolean;
  /** From this many transactions on, only the requested models are decided. Default 50 000. */
  readonly focusFrom?: number;
}

/** The option `consistencyModels` of `dissent check`. */
export const consistencyOption: ModelOption = {
  about: 'one or more of serializable, snapshot-isolation, ... (default: strict-serializable)',
  allowed: 'names of consistency models',
  accepts: (value) => Array.isArray(value) && value.every((name) => typeof name === 'string'),
};

interface Described extends TransactionsOptions {
  readonly name: string;
  readonly summary: string;
  readonly kind: TransactionKind;
}

/** Throws BadInput for an unknown consistency model. */
export function transactionsChecker(options: Described): ShippedChecker {
  const { name, summary, kind } = options;
  const models = (options.consistencyModels ?? ['strict-serializable']).map(consistencyModel);
  return {
    name,
    summary,
    reduction: answeredTransactions,
    observationIn: counted('checkedOperations', 'transactions checked'),
    check({ history, timeLimitMs }) {
      const { memoryLimitBytes = memoryLeft(), isSingle = false, focusFrom = probeFrom } = options;
      const limits = { timeLimitMs, memoryLimitBytes, nowMs: () => performance.now() };
      return judge(history, { kind, models, ...limits, isSingle, focusFrom });
    },
  };
}
