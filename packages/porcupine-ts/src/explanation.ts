/**
 * Explains a violation: the blocked operation, the states before it, and partial linearizations.
 */

import type { FastViolation } from './fast-path.ts';
import type { Operation } from './operation.ts';
import { walker } from './register/walk.ts';
import { withIdle } from './search/idle.ts';
import { Portfolio } from './search/portfolio.ts';
import type { Problem } from './search/problem.ts';

/** The steps that a search may take to explain a fast path's verdict. */
export const explanationSteps = 20_000;

/**
 * Longer histories get only one partial linearization: more would be unreadable, and no time limit
 * bounds finding them.
 */
const maxOperations = 10_000;
const stepsPerOperation = 20;
const minSteps = 10_000;

type Orders<Input, Output> = readonly (readonly Operation<Input, Output>[])[];

/** Why a partition is illegal. */
export interface Explanation<State, Input, Output> {
  /** The longest known partial linearization. */
  readonly order: readonly Operation<Input, Output>[];
  readonly blocked: Operation<Input, Output>;
  readonly statesBefore: readonly State[];
}

/** Uses the fast path's explanation if it is exact, and otherwise a short search. */
export function explained<State, Input, Output>(
  p: Problem<State, Input, Output>,
  violation: FastViolation<State, Input, Output>,
  memoryLimitBytes: number,
): Explanation<State, Input, Output> {
  const { before, blocked } = violation;
  if (violation.isExact === true && before !== undefined) {
    return { order: before.order, blocked, statesBefore: [before.state] };
  }
  const search = new Portfolio(p);
  switch (search.run(explanationSteps, memoryLimitBytes)) {
    case 'illegal':
      return {
        order: search.order(),
        blocked: search.blocked(),
        statesBefore: search.statesBefore(),
      };
    case 'paused':
      return { order: search.order(), blocked, statesBefore: [] };
    case 'ok':
      throw new Error(
        'porcupine-ts contradicts itself about this partition: a method without search says illegal, and there is an order. Please report it',
      );
  }
}

/**
 * Returns `order` and, for a register, other linearizations of everything that returned before
 * `blocked`, longest first. Takes up to about 0.2 s.
 */
export function partialOrders<State, Input, Output>(
  p: Problem<State, Input, Output>,
  blocked: Operation<Input, Output>,
  order: readonly Operation<Input, Output>[],
): Orders<Input, Output> {
  const count = p.required.length;
  if (count > maxOperations) return [order];
  const steps = stepsPerOperation * count + minSteps;
  const others = walker(p)?.before(blocked, steps) ?? [];
  const all = [order, ...others.map((other) => withIdle(p, other, false))];
  const isNew = (some: readonly Operation<Input, Output>[], i: number): boolean =>
    !all
      .slice(0, i)
      .some((other) => other.length === some.length && other.every((op, k) => op === some[k]));
  return all.filter(isNew).sort((a, b) => b.length - a.length);
}
