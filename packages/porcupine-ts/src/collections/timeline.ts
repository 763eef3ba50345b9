/**
 * A partition as one list of operations, for the collection fast paths. Indices 0 .. required - 1
 * are the required operations in return order; the rest are optional.
 */

import { illegal } from '../model.ts';
import type { Operation } from '../operation.ts';
import { at } from '../search/ints.ts';
import { sortByTime } from '../search/positions.ts';
import { never, type Problem } from '../search/problem.ts';

export interface Timeline {
  readonly required: number;
  readonly count: number;
  readonly effect: Int32Array;
  readonly call: Int32Array;
  /** `never` for an optional operation. */
  readonly return: Int32Array;
  /** A throttled budget check, cheap enough for every loop iteration. Throws OutOfTime. */
  readonly tick: () => void;
  /** Checks the budget immediately. */
  readonly checkBudget: () => void;
}

const callsPerCheck = 4096;

function throttled(checkBudget: () => void): () => void {
  let left = callsPerCheck;
  return () => {
    left -= 1;
    if (left > 0) return;
    left = callsPerCheck;
    checkBudget();
  };
}

export function timeline<State, Input, Output>(p: Problem<State, Input, Output>): Timeline {
  const required = p.required.length;
  const count = required + p.optional.length;
  const effect = new Int32Array(count);
  const call = new Int32Array(count);
  const returned = new Int32Array(count).fill(never);
  effect.set(p.effect);
  call.set(p.call);
  returned.set(p.return);
  call.set(p.optionalCall, required);
  for (let k = 0; k < p.classEffect.length; k += 1) {
    const [start, end] = [at(p.classStart, k), at(p.classStart, k + 1)];
    effect.fill(at(p.classEffect, k), required + start, required + end);
  }
  const { checkBudget } = p;
  return {
    required,
    count,
    effect,
    call,
    return: returned,
    tick: throttled(checkBudget),
    checkBudget,
  };
}

/** Sorts indices by their times, stably and in place. */
export function sortByTimes(t: Timeline, numbers: Int32Array, times: Int32Array): Int32Array {
  sortByTime(numbers, new Float64Array(times), t.checkBudget);
  return numbers;
}

/** The event at each position: i for the call of operation i, `count` + i for its return, or -1. */
export function events(t: Timeline): Int32Array {
  let last = -1;
  for (let i = 0; i < t.count; i += 1) {
    t.tick();
    last = Math.max(last, at(t.call, i), i < t.required ? at(t.return, i) : -1);
  }
  const eventAt = new Int32Array(last + 1).fill(-1);
  for (let i = 0; i < t.count; i += 1) {
    t.tick();
    eventAt[at(t.call, i)] = i;
    if (i < t.required) eventAt[at(t.return, i)] = t.count + i;
  }
  return eventAt;
}

export function operation<State, Input, Output>(
  p: Problem<State, Input, Output>,
  i: number,
): Operation<Input, Output> {
  const required = p.required.length;
  const index = i < required ? at(p.required, i) : at(p.optional, i - required);
  return p.operations[index] as Operation<Input, Output>;
}

export const operations = <State, Input, Output>(
  p: Problem<State, Input, Output>,
  t: Timeline,
  order: readonly number[],
): readonly Operation<Input, Output>[] =>
  order.map((i) => {
    t.tick();
    return operation(p, i);
  });

/**
 * Replays an order through the model and returns the final state. Returns `illegal` if the model
 * rejects an operation, or the order violates real time or has a duplicate.
 */
export function replay<State, Input, Output>(
  p: Problem<State, Input, Output>,
  t: Timeline,
  order: readonly number[],
): State | typeof illegal {
  const done = new Uint8Array(t.count);
  let state = p.model.init();
  let lastCall = -1;
  for (const i of order) {
    p.tick();
    if (done[i] === 1 || at(t.return, i) < lastCall) return illegal;
    done[i] = 1;
    lastCall = Math.max(lastCall, at(t.call, i));
    const effect = at(t.effect, i);
    const after = p.model.step(state, p.inputs[effect] as Input, p.outputs[effect]);
    if (after === illegal) return illegal;
    state = after;
  }
  return state;
}

/** Whether the order has every required operation. */
export function isComplete(t: Timeline, order: readonly number[]): boolean {
  let found = 0;
  for (const i of order) {
    t.tick();
    if (i < t.required) found += 1;
  }
  return found === t.required;
}
