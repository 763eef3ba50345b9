/** Elle's rw-register checker: isolation anomalies in transactions on registers. */

import type { ShippedChecker } from './checker.ts';
import { type CheckerKind, flag, initFromFirstRead } from './kind.ts';
import {
  consistencyOption,
  type TransactionsOptions,
  transactionsChecker,
} from './transactions/checker.ts';
import { type RegisterKindOptions, registerTransactions } from './transactions/rw-register.ts';

export type RwRegisterOptions = TransactionsOptions & RegisterKindOptions;

/**
 * Checks transactions of `[w, key, value]` and `[r, key, value]`, with unique values per key and
 * nil for unwritten keys. It finds fewer anomalies than `listAppend`, since reads do not reveal the
 * version order.
 *
 * Throws BadInput for an unknown consistency model; `check` throws it for other operations, and for
 * a value that is written twice.
 */
export const rwRegister = (options: RwRegisterOptions = {}): ShippedChecker =>
  transactionsChecker({
    name: 'rw-register',
    summary: 'transactions on registers: no anomaly that the consistency model forbids',
    kind: registerTransactions(options),
    ...options,
  });

export const rwRegisterKind: CheckerKind<
  Omit<RwRegisterOptions, 'memoryLimitBytes' | 'isSingle' | 'focusFrom'>
> = {
  name: 'rw-register',
  summary: 'transactions that write registers and read them',
  options: {
    consistencyModels: consistencyOption,
    sequentialKeys: flag('assume that each key is sequentially consistent'),
    linearizableKeys: flag('assume that each key is linearizable'),
    init: {
      about: 'the initial value of each register (default: nil)',
      allowed: 'any value that is never written, or an object from keys to values',
      accepts: () => true,
    },
    initFromFirstRead,
  },
  create: (options, alone) => rwRegister({ ...options, isSingle: alone !== undefined }),
};
