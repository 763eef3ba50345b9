/** Elle's list-append checker: isolation anomalies in transactions on append-only lists. */

import type { ShippedChecker } from './checker.ts';
import { type CheckerKind, flag, initFromFirstRead, isListOrNil } from './kind.ts';
import {
  consistencyOption,
  type TransactionsOptions,
  transactionsChecker,
} from './transactions/checker.ts';
import { type ListKindOptions, listTransactions } from './transactions/list-append.ts';

export type { TransactionsOptions } from './transactions/checker.ts';

export type ListAppendOptions = TransactionsOptions & ListKindOptions;

/**
 * Checks transactions of `[append, key, value]` and `[r, key, list]` against consistency models.
 *
 * Throws BadInput for an unknown consistency model; `check` throws BadInput for other operations,
 * and for a value that is appended to a key twice.
 */
export const listAppend = (options: ListAppendOptions = {}): ShippedChecker =>
  transactionsChecker({
    name: 'list-append',
    summary: 'transactions on lists: no anomaly that the consistency model forbids',
    kind: listTransactions(options),
    ...options,
  });

export const listAppendKind: CheckerKind<
  Omit<ListAppendOptions, 'memoryLimitBytes' | 'isSingle' | 'focusFrom'>
> = {
  name: 'list-append',
  summary: 'transactions that append to lists and read them',
  options: {
    consistencyModels: consistencyOption,
    sequentialKeys: flag('assume that each key is sequentially consistent'),
    linearizableKeys: flag('assume that each key is linearizable'),
    init: {
      about: 'the initial content of each list (default: empty)',
      allowed: 'a list for all keys, such as [1, 2], or an object from keys to lists',
      accepts: (value) =>
        isListOrNil(value) ||
        (typeof value === 'object' && Object.values(value as object).every(isListOrNil)),
    },
    initFromFirstRead,
  },
  create: (options, alone) => listAppend({ ...options, isSingle: alone !== undefined }),
};
