/**
 * A read of nil says that the register is absent. Knossos's histories also record nil for one that
 * still has its initial value, so that is its meaning until the register is known to exist.
 */

import type { Pair } from '../history/operation.ts';

export interface Access {
  readonly name: string;
  readonly kind: 'read' | 'write';
  readonly value?: unknown;
}

/** What a read of nil stands for. Undefined if it may be the initial value or a deletion. */
export type ValueOfNil = (read: Pair, name: string) => unknown;

export function valueOfNil(
  operations: readonly Pair[],
  accessesOf: (pair: Pair) => readonly Access[],
  initialOf: (name: string) => unknown,
): ValueOfNil {
  const idOf = ({ invoke }: Pair, name: string): string => JSON.stringify([invoke.key, name]);
  const existsBy = new Map<string, number>();
  const deletedFrom = new Map<string, number>();
  for (const pair of operations) {
    const { invoke, completion } = pair;
    if (completion?.type === 'fail') continue;
    for (const { name, kind, value = null } of accessesOf(pair)) {
      const id = idOf(pair, name);
      if (kind === 'write' && value === null)
        deletedFrom.set(id, Math.min(invoke.index, deletedFrom.get(id) ?? Infinity));
      if (completion?.type === 'ok' && (kind === 'write' || value !== null))
        existsBy.set(id, Math.min(completion.index, existsBy.get(id) ?? Infinity));
    }
  }
  return (read, name) => {
    const [id, initial] = [idOf(read, name), initialOf(name) ?? null];
    if (initial === null || (existsBy.get(id) ?? Infinity) < read.invoke.index) return null;
    return (deletedFrom.get(id) ?? Infinity) < (read.completion?.index ?? 0) ? undefined : initial;
  };
}
