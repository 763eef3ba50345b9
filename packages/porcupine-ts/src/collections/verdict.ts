/**
 * The verdict of a collection fast path, in timeline indices, and its verification against the
 * model.
 */

import type { FastVerdict } from '../fast-path.ts';
import { illegal } from '../model.ts';
import type { Problem } from '../search/problem.ts';
import { isComplete, operation, operations, replay, type Timeline } from './timeline.ts';

export type ShapeVerdict =
  | { readonly kind: 'ok'; readonly order: readonly number[] }
  | {
      readonly kind: 'illegal';
      readonly blocked: number;
      /**
       * A linearization of everything that returned before `blocked`, if `blocked` is the first
       * illegal operation.
       */
      readonly before?: readonly number[];
      readonly conflict?: readonly number[];
    }
  | { readonly kind: 'unsuited' };

/**
 * Verifies the orders by replay. A witness that the model rejects yields `unsuited`, so the search
 * takes over.
 */
export function proven<State, Input, Output>(
  p: Problem<State, Input, Output>,
  t: Timeline,
  verdict: ShapeVerdict,
): FastVerdict<State, Input, Output> {
  switch (verdict.kind) {
    case 'unsuited':
      return verdict;
    case 'ok': {
      const { order } = verdict;
      const confirmed = isComplete(t, order) && replay(p, t, order) !== illegal;
      return confirmed
        ? { kind: 'ok', linearization: operations(p, t, order) }
        : { kind: 'unsuited' };
    }
    case 'illegal': {
      const { before, conflict } = verdict;
      const violation = {
        kind: verdict.kind,
        blocked: operation(p, verdict.blocked),
        ...(conflict === undefined ? {} : { conflict: operations(p, t, conflict) }),
      };
      const state = before === undefined ? illegal : replay(p, t, before);
      if (before === undefined || state === illegal) return violation;
      return { ...violation, isExact: true, before: { order: operations(p, t, before), state } };
    }
  }
}
