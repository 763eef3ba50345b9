/** Validates a history and splits it into independent partitions. */

import type { Model, PartitionKey } from './model.ts';
import type { Operation } from './operation.ts';

export interface Part<Input, Output> {
  readonly key: PartitionKey | undefined;
  readonly operations: readonly Operation<Input, Output>[];
}

const operationsPerTick = 8192;

const nameOf = (op: Operation<unknown, unknown>, index: number): string =>
  op.id === undefined ? `operation ${index}` : `operation ${index} (id ${op.id})`;

function validate(op: Operation<unknown, unknown>, index: number): void {
  if (!Number.isFinite(op.call)) {
    throw new RangeError(`${nameOf(op, index)}: call is ${op.call}; it must be a finite number`);
  }
  if (op.kind === 'completed' && !(op.return >= op.call && Number.isFinite(op.return))) {
    throw new RangeError(
      `${nameOf(op, index)}: return is ${op.return} and call is ${op.call}; ` +
        'a return is a finite number and not before its call. An unknown outcome has the kind "unknown" and no return',
    );
  }
}

/**
 * Returns the partitions in order of first appearance. There is a single one, without a key, if the
 * model has no `partition` or an operation accesses all keys. Throws RangeError for an invalid
 * interval, and propagates exceptions from `tick`.
 */
export function partitions<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  tick: () => void,
): readonly Part<Input, Output>[] {
  const parts = new Map<PartitionKey, Operation<Input, Output>[]>();
  if (history.length === 0) return [];
  if (!split(model, history, parts, tick)) return [{ key: undefined, operations: history }];
  return Array.from(parts, ([key, operations]) => ({ key, operations }));
}

/** Groups the operations by key. Returns false if one has no key. */
function split<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  parts: Map<PartitionKey, Operation<Input, Output>[]>,
  tick: () => void,
): boolean {
  let isSplit = model.partition !== undefined;
  for (let i = 0; i < history.length; i += 1) {
    if (i % operationsPerTick === 0) tick();
    const op = history[i] as Operation<Input, Output>;
    validate(op, i);
    if (!isSplit) continue;
    const key = model.partition?.(op.input);
    if (key === undefined) {
      isSplit = false;
      continue;
    }
    const part = parts.get(key);
    if (part === undefined) parts.set(key, [op]);
    else part.push(op);
  }
  return isSplit;
}
