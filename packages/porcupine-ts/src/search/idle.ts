/**
 * Reinserts no-ops (`idle`: read-only and always legal), which the search skips, into its
 * linearization.
 */

import type { Operation } from '../operation.ts';
import type { Problem } from './problem.ts';

/**
 * Inserts each no-op as late as real time allows: before the first operation called after its
 * return. A partial order gets none at its end, because missing operations may have to precede
 * them.
 */
export function withIdle<Input, Output>(
  p: Pick<Problem<unknown, Input, Output>, 'idle' | 'operations'>,
  order: readonly Operation<Input, Output>[],
  isComplete: boolean,
): readonly Operation<Input, Output>[] {
  if (p.idle.length === 0) return order;
  const merged: Operation<Input, Output>[] = [];
  let next = 0;
  const addBefore = (time: number): void => {
    for (; next < p.idle.length; next += 1) {
      const op = p.operations[p.idle[next] as number] as Operation<Input, Output>;
      if (op.kind === 'completed' && op.return >= time) return;
      merged.push(op);
    }
  };
  for (const op of order) {
    addBefore(op.call);
    merged.push(op);
  }
  if (isComplete) addBefore(Infinity);
  return merged;
}
