/** Transfers model states between threads, including states that cannot be cloned. */

import { illegal } from '../model.ts';
import { stateInterner } from '../search/transitions.ts';
import type { AnyOperation, SentStates } from './messages.ts';
import type { AnyModel } from './reference.ts';

/** Deeper ones, such as long linked lists, could overflow the stack when they are cloned. */
const depthMax = 50;

/** Whether the value survives a structured clone unchanged. */
function isCloneable(value: unknown, depth = depthMax): boolean {
  if (typeof value === 'function' || typeof value === 'symbol') return false;
  if (typeof value !== 'object' || value === null) return true;
  if (depth === 0) return false;
  const inner = (one: unknown): boolean => isCloneable(one, depth - 1);
  if (Array.isArray(value)) return value.every(inner);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Map.prototype && value instanceof Map) {
    return [...value].every(([key, one]) => inner(key) && inner(one));
  }
  if (prototype === Set.prototype && value instanceof Set) return [...value].every(inner);
  const isObject = prototype === Object.prototype || prototype === null;
  return isObject && Object.values(value).every(inner);
}

/** The state after a linearization, in a one-element array; empty if the model rejects it. */
export function statesAfter(
  model: AnyModel,
  order: readonly AnyOperation[],
): readonly [] | readonly [unknown] {
  let state: unknown = model.init();
  for (const op of order) {
    const output = op.kind === 'completed' ? op.output : undefined;
    state = model.step(state, op.input, output);
    if (state === illegal) return [];
  }
  return [state];
}

/**
 * The states themselves if they can be cloned, otherwise the indices of the orders that end in one
 * of them.
 */
export function sendableStates(
  model: AnyModel,
  states: readonly unknown[],
  orders: readonly (readonly AnyOperation[])[],
): SentStates {
  if (states.every((state) => isCloneable(state))) return { kind: 'plain', states };
  const interner = stateInterner(model);
  const known = new Set(states.map((state) => interner.idOf(state)));
  const leadsThere = (order: readonly AnyOperation[]): boolean =>
    statesAfter(model, order).some((state) => known.has(interner.idOf(state)));
  return { kind: 'after', orders: [...orders.keys()].filter((at) => leadsThere(orders[at] ?? [])) };
}
