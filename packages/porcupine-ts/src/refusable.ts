/**
 * Detects vacuous histories: a violation needs at least one operation that the model could reject.
 */

import type { Model } from './model.ts';
import type { Operation } from './operation.ts';

/**
 * Whether the model might reject this operation in some state, as it may a read but not a plain
 * write. False only for indeterminate operations and those hinted `blind` or `total`.
 */
export function isRefusable<State, Input, Output>(
  model: Model<State, Input, Output>,
  operation: Operation<Input, Output>,
): boolean {
  if (operation.kind === 'unknown') return false;
  const { input, output } = operation;
  return model.blind?.(input, output) !== true && model.total?.(input, output) !== true;
}
