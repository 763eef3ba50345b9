/** The values that operations write and observe, for the models in which a read shows a write. */

import { canonical as identity } from '../canonical.ts';
import { listOf } from '../unknown-values.ts';
import type { Pair } from './pairs.ts';

export interface Access {
  readonly key: unknown;
  readonly value: unknown;
}

export interface Accesses {
  written(pair: Pair): readonly Access[];
  /** Of an operation that succeeded. */
  observed(pair: Pair): readonly Access[];
}

/** The result of an update, such as an append, that depends on the previous value. */
const anyValue = Symbol('any value');

const isRead = (f: unknown): boolean => f === 'r' || f === 'read' || f === 'get';

export const registers: Accesses = {
  written({ invoke: { f, key, value } }) {
    if (isRead(f) || f === 'delete') return [];
    if (f === 'cas') return [{ key, value: listOf(value)[1] }];
    return [{ key, value: f === 'write' || f === 'put' ? value : anyValue }];
  },
  observed({ invoke: { f, key, value }, completion }) {
    if (f === 'cas') return [{ key, value: listOf(value)[0] }];
    return isRead(f) ? [{ key, value: completion?.value }] : [];
  },
};

const stepsOf = (value: unknown, reads: boolean): readonly Access[] =>
  listOf(value)
    .map(listOf)
    .filter(([f]) => isRead(f) === reads)
    .map(([, key, held]) => ({ key, value: held }));

export const transactions: Accesses = {
  written: ({ invoke }) => stepsOf(invoke.value, false),
  observed: ({ completion }) => stepsOf(completion?.value, true),
};

export const lists: Accesses = {
  ...transactions,
  observed: (pair) =>
    transactions
      .observed(pair)
      .flatMap(({ key, value }) => listOf(value).map((one) => ({ key, value: one }))),
};

const isInsertion = (f: string): boolean => f === 'add' || f === 'enqueue' || f === 'push';

export const collections: Accesses = {
  written: ({ invoke: { f, key, value } }) => (isInsertion(f) ? [{ key, value }] : []),
  observed({ invoke: { f, key }, completion }) {
    if (isInsertion(f) || f === 'remove' || f === 'contains') return [];
    const isWhole = Array.isArray(completion?.value) && (isRead(f) || f === 'drain');
    return (isWhole ? listOf(completion.value) : [completion?.value]).map((value) => ({
      key,
      value,
    }));
  },
};

const idOf = ({ key, value }: Access): string =>
  `${identity(key ?? null)} ${value === anyValue ? '' : identity(value ?? null)}`;

/** An observed value that no operation had begun to write. */
export interface OldValue extends Access {
  readonly read: Pair;
  /** Its first write, which began after the read had completed. */
  readonly write: Pair | undefined;
}

/** The old values that `reads` have observed, given `all` operations in the order of invocation. */
export function oldValues(
  accesses: Accesses,
  all: readonly Pair[],
  reads: readonly Pair[] = all,
): readonly OldValue[] {
  const first = new Map<string, Pair>();
  for (const pair of all)
    for (const id of accesses.written(pair).map(idOf)) if (!first.has(id)) first.set(id, pair);
  return reads.flatMap((read) => {
    const { completion } = read;
    if (completion?.type !== 'ok') return [];
    const hadBegun = (write: Pair | undefined): boolean =>
      write !== undefined && write.invoke.index < completion.index;
    return accesses.observed(read).flatMap(({ key, value }) => {
      if (value === undefined || value === null) return [];
      const write = first.get(idOf({ key, value }));
      if (hadBegun(write) || hadBegun(first.get(idOf({ key, value: anyValue })))) return [];
      return [{ key, value, read, write }];
    });
  });
}
