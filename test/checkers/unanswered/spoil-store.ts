/** Makes a `store` history non-linearizable by changing one response. */

import { keyName } from '#checkers/identity';
import type { StoreCommand } from '#checkers/linearizable/store';
import type { History, Operation } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';

/** A monotonic value: an append-only list, or a lock's token. */
interface Growing {
  readonly name: string;
  /** The length or token in a response; undefined for another type of value. */
  readonly sizeOf: (answer: unknown) => number | undefined;
  /** The response rolled back to a smaller size. */
  readonly cut: (answer: unknown, size: number) => unknown;
}

const list: Growing = {
  name: 'list',
  sizeOf: (answer) => (Array.isArray(answer) ? answer.length : undefined),
  cut: (answer, size) => (answer as readonly unknown[]).slice(0, size),
};

const lock: Growing = {
  name: 'lock',
  sizeOf: (answer) => (Array.isArray(answer) ? Number(answer[0]) : undefined),
  cut: (_, size) => [size, false],
};

/** The value that a read or read-many returned for `name`. */
function resultIn({ value }: Operation, name: string): unknown {
  const { f, name: one, names, answer } = value as StoreCommand;
  if (f === 'read') return one === name ? answer : undefined;
  return f === 'read-many'
    ? (answer as readonly unknown[])[(names as string[]).indexOf(name)]
    : undefined;
}

function withResult(op: Operation, name: string, answer: unknown): Operation {
  const command = op.value as StoreCommand;
  const { f, names, answer: all } = command;
  const replaced =
    f === 'read'
      ? answer
      : (all as readonly unknown[]).with((names as string[]).indexOf(name), answer);
  return { ...op, value: { ...command, answer: replaced } };
}

function withStaleRead(history: History, { name, sizeOf, cut }: Growing): History | undefined {
  const seen = new Map<string, { readonly index: number; readonly size: number }[]>();
  for (const { invoke, completion } of [...pairs(history)].sort(
    (a, b) => (a.completion?.index ?? Infinity) - (b.completion?.index ?? Infinity),
  )) {
    if (completion?.type !== 'ok') continue;
    const answer = resultIn(completion, name);
    const size = sizeOf(answer);
    if (size === undefined) continue;
    const key = keyName(invoke.key);
    const before = seen.get(key) ?? [];
    const known = Math.max(
      0,
      ...before.filter(({ index }) => index < invoke.index).map((one) => one.size),
    );
    if (known > 0 && invoke.index > history.length / 2) {
      return history.with(completion.index, withResult(completion, name, cut(answer, known - 1)));
    }
    seen.set(key, [...before, { index: completion.index, size }]);
  }
  return undefined;
}

/**
 * Rolls back the first suitable list or lock read in the second half to less than an earlier read
 * returned.
 */
export function withStoreAnomaly(history: History): History {
  const found = withStaleRead(history, list) ?? withStaleRead(history, lock);
  if (found === undefined) throw new Error('no read can be corrupted');
  return found;
}
