/**
 * Interprets a read of null in a string store with a non-empty initial value:
 *
 *     get -> null      the initial value: the key is untouched
 *     delete
 *     get -> null      the empty string
 */

import type { Key } from './operation.ts';
import type { Pair } from './pairs.ts';

/** `call` and `end` are the read's event indices. Returns undefined if null is ambiguous there. */
export type TextOfNull = (
  key: Key | undefined,
  span: { readonly call: number; readonly end: number },
) => string | undefined;

const reads: ReadonlySet<string> = new Set(['get', 'read']);

/** `operations` must be in call order. `initial` is the initial value of every key. */
export function textOfNull(operations: readonly Pair[], initial: string): TextOfNull {
  const deletedFrom = new Map<Key | undefined, number>();
  const changedBy = new Map<Key | undefined, number>();
  for (const { invoke, completion } of operations) {
    const { f, key, index } = invoke;
    if (completion?.type === 'fail' || reads.has(f)) continue;
    if (f === 'delete' && !deletedFrom.has(key)) deletedFrom.set(key, index);
    if (completion?.type !== 'ok') continue;
    changedBy.set(key, Math.min(completion.index, changedBy.get(key) ?? Infinity));
  }
  return (key, { call, end }) => {
    if (end < (deletedFrom.get(key) ?? Infinity)) return initial;
    return (changedBy.get(key) ?? Infinity) < call ? '' : undefined;
  };
}
