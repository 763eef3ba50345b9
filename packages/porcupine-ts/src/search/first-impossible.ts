/**
 * Locates the first operation that cannot be linearized, by bisecting over prefixes of an illegal
 * history.
 */

import type { Explanation } from '../explanation.ts';
import { illegal } from '../model.ts';
import type { Operation } from '../operation.ts';
import { at } from './ints.ts';
import type { Problem } from './problem.ts';
import { replay } from './replay.ts';
import type { Progress } from './search.ts';

/** A prefix that takes longer is assumed linearizable, so a later operation may be blamed. */
const stepsPerSearch = 50_000;

export interface PartialSearch {
  run(steps: number, memoryLimitBytes: number): Progress;
  /** Indices in `operations`. */
  order(): Int32Array;
}

/** `begin` creates a search for the first `until` required operations. Throws OutOfTime. */
export function firstImpossible<State, Input, Output>(
  p: Problem<State, Input, Output>,
  begin: (until: number) => PartialSearch,
): Explanation<State, Input, Output> {
  let order: Int32Array = new Int32Array(0);
  let ordered = 0;
  /** The longest prefix not known to be illegal, and the shortest known to be. */
  let possible = 0;
  let impossible = p.required.length;
  while (possible + 1 < impossible) {
    const until = (possible + impossible) >> 1;
    const search = begin(until);
    const end = search.run(stepsPerSearch, Infinity);
    if (end === 'illegal') impossible = until;
    else possible = until;
    if (end !== 'ok') continue;
    order = search.order();
    ordered = until;
  }
  const operation = (i: number): Operation<Input, Output> =>
    p.operations[i] as Operation<Input, Output>;
  const state = ordered === possible ? replay(p, order) : illegal;
  return {
    order: Array.from(order, operation),
    blocked: operation(at(p.required, impossible - 1)),
    statesBefore: state === illegal ? [] : [state],
  };
}
