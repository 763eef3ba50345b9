/**
 * Brute-force linearizability: tries every subset of the optional operations in every order. For
 * tiny histories.
 */

import { illegal, type Model, type Operation } from '../../src/index.ts';

/** An operation that may be optional although its output is known. */
export interface Placed<Input, Output> {
  readonly input: Input;
  readonly output: Output | undefined;
  readonly call: number;
  /** Infinity if it never returns. */
  readonly return: number;
  readonly optional: boolean;
}

export const placed = <Input, Output>(op: Operation<Input, Output>): Placed<Input, Output> => ({
  input: op.input,
  call: op.call,
  output: op.kind === 'completed' ? op.output : undefined,
  return: op.kind === 'completed' ? op.return : Infinity,
  optional: op.kind === 'unknown',
});

/** Whether `rest` is linearizable from this state. Optional operations may be omitted. */
function extend<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  rest: readonly Placed<Input, Output>[],
): boolean {
  if (rest.every((op) => op.optional)) return true;
  return rest.some((op, i) => {
    const others = rest.toSpliced(i, 1);
    // Only required predecessors block an operation: optional ones can be dropped.
    if (others.some((other) => !other.optional && other.return < op.call)) return false;
    const after = model.step(state, op.input, op.output);
    const allowed = others.filter((other) => other.return >= op.call);
    return after !== illegal && extend(model, after, allowed);
  });
}

/**
 * Exponential. It does not partition, and so tests partitioning: the model's state must hold all
 * keys.
 */
export const linearizable = <State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Placed<Input, Output>[],
): boolean => extend(model, model.init(), history);
