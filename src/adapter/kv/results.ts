/** Checks the type of what a key-value client has returned. */

import { isLargeInteger, largeIntegerNote } from '#packages/core/large-integers';
import { Mistake } from '../mistakes.ts';

const isBoolean = (value: unknown): boolean => typeof value === 'boolean';
const isNumber = (value: unknown): boolean => typeof value === 'number';

/** The required result of each client method. Unlisted methods may return anything. */
const resultChecks: Readonly<
  Record<string, readonly [what: string, is: (value: unknown) => boolean] | undefined>
> = {
  cas: ['whether it was set, true or false', isBoolean],
  release: ['whether it was held, true or false', isBoolean],
  append: ['the new length, a number', isNumber],
  add: ['the sum, a number', (value) => isNumber(value) || isLargeInteger(value)],
  acquire: ['a token, a number, or null', (value) => value === null || isNumber(value)],
  txn: ['a list of steps, or null', (value) => value === null || Array.isArray(value)],
};

/** Returns the result of the method `f` as workloads expect it. Throws Mistake for a wrong type. */
export function checkedResult(f: string, returned: unknown): unknown {
  const result = returned ?? null;
  const [what, isValid] = resultChecks[f] ?? [];
  if (isValid?.(result) === false) {
    const given = JSON.stringify(result);
    throw new Mistake(`${f} gave ${given}; it has to give ${what}${largeIntegerNote(given)}`);
  }
  return f === 'write' || f === 'delete' ? null : result;
}
