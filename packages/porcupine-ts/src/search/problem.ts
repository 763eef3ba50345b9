/**
 * Compiles a partition into the flat arrays that all algorithms use. Completed operations are
 * *required* in a linearization; indeterminate ones are *optional*.
 */

import { paced } from '../budget.ts';
import type { Growth, Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import { type Effects, effects } from './effects.ts';
import type { EffectGrowth } from './growth.ts';
import { at, copied, ints } from './ints.ts';
import { type Positions, positions } from './positions.ts';

export { never } from './positions.ts';

/**
 * Times are event positions: distinct integers, in the order of the history's clock, calls before
 * returns at equal times. Required operations are numbered in the order of their returns; effects
 * and classes are numbered from 0.
 */
export interface Problem<State, Input, Output> extends Omit<Effects<State, Input, Output>, 'of'> {
  readonly model: Model<State, Input, Output>;
  readonly operations: readonly Operation<Input, Output>[];
  /** A throttled budget check, for every model step and other hot loops. Throws OutOfTime. */
  readonly tick: () => void;
  /** The unthrottled check, for calls about a millisecond apart. */
  readonly checkBudget: () => void;

  /** Per operation: its effect. */
  readonly effectOf: Int32Array;
  /** The model's growth hint, if any. */
  readonly growth: EffectGrowth<State> | undefined;

  /** Per required operation: its index in `operations`, its effect, its call and return. */
  readonly required: Int32Array;
  readonly effect: Int32Array;
  readonly call: Int32Array;
  readonly return: Int32Array;
  /** Required operations in the order of their calls. */
  readonly byCall: Int32Array;
  /** Completed no-ops (read-only and always legal), in return order. The search skips them. */
  readonly idle: Int32Array;

  /**
   * The effect of each class, in order of first call. A class is the optional operations with one
   * effect.
   */
  readonly classEffect: Int32Array;
  /**
   * Class k has the members optional[classStart[k] .. classStart[k + 1] - 1], in the order of their
   * calls.
   */
  readonly classStart: Int32Array;
  /** Per optional operation: its index in `operations`, its call. */
  readonly optional: Int32Array;
  readonly optionalCall: Int32Array;
}

function byEffect<State, Input, Output>(
  growth: Growth<State, Input, Output> | undefined,
  inputs: readonly Input[],
  outputs: readonly (Output | undefined)[],
): EffectGrowth<State> | undefined {
  if (growth === undefined) return undefined;
  return {
    jumps: (effect) => growth.jumps(inputs[effect] as Input, outputs[effect]),
    leadsTo: (state, effect) => growth.leadsTo(state, inputs[effect] as Input, outputs[effect]),
  };
}

/** Operations between budget checks. */
const operationsPerTick = 65_536;
/** A pass over fewer operations takes negligible time. */
const shortOperations = 4096;
const noop = (): void => {};

/** The budget check for linear passes, which short histories skip. */
export const betweenPasses = (count: number, checkBudget: () => void): (() => void) =>
  count > shortOperations ? checkBudget : noop;

/** Values of `rank` for indeterminate operations and no-ops. */
const isUnknown = 0;
const isIdle = -1;

type Empty = Problem<never, never, never>;

/** Groups the optional operations into classes by counting sort. Drops the read-only ones. */
function classes(
  of: Int32Array,
  { byCall, byReturn, call }: Positions,
  rank: Int32Array,
  readonly: Int32Array,
): Pick<Empty, 'classEffect' | 'classStart' | 'optional' | 'optionalCall'> {
  /** Per effect: first its count, then its next free offset. */
  const offsets = ints(byReturn.length < byCall.length ? readonly.length : 0);
  const isOptional = (i: number): boolean =>
    at(rank, i) === isUnknown && at(readonly, at(of, i)) === 0;
  const found: number[] = [];
  for (let n = 0; n < byCall.length && offsets.length > 0; n += 1) {
    const i = at(byCall, n);
    if (!isOptional(i)) continue;
    const e = at(of, i);
    if (at(offsets, e) === 0) found.push(e);
    offsets[e] = at(offsets, e) + 1;
  }
  const classStart = ints(found.length + 1);
  let count = 0;
  for (let k = 0; k < found.length; k += 1) {
    const e = found[k] as number;
    const size = at(offsets, e);
    offsets[e] = count;
    count += size;
    classStart[k + 1] = count;
  }
  const optional = ints(count);
  const optionalCall = ints(count);
  for (let n = 0; n < byCall.length && count > 0; n += 1) {
    const i = at(byCall, n);
    if (!isOptional(i)) continue;
    const offset = at(offsets, at(of, i));
    offsets[at(of, i)] = offset + 1;
    optional[offset] = i;
    optionalCall[offset] = at(call, i);
  }
  return { classEffect: copied(found), classStart, optional, optionalCall };
}

/** Splits the completed operations into required ones and no-ops, in return order. */
function completed(
  of: Int32Array,
  eventOrder: Positions,
  isIdleEffect: (effect: number) => boolean,
  tick: () => void,
): Pick<Empty, 'required' | 'return' | 'idle'> {
  const { byReturn } = eventOrder;
  const required = ints(byReturn.length);
  const returned = ints(byReturn.length);
  const idle = ints(byReturn.length);
  let count = 0;
  for (let n = 0; n < byReturn.length; n += 1) {
    if (n % operationsPerTick === 0) tick();
    const i = at(byReturn, n);
    if (isIdleEffect(at(of, i))) {
      idle[n - count] = i;
      continue;
    }
    required[count] = i;
    returned[count] = at(eventOrder.return, n);
    count += 1;
  }
  return {
    required: required.subarray(0, count),
    return: returned.subarray(0, count),
    idle: idle.subarray(0, byReturn.length - count),
  };
}

/**
 * The effects and calls of the required operations. Also sets each one's `rank` to its index plus
 * one.
 */
function intervals(
  required: Int32Array,
  of: Int32Array,
  eventOrder: Positions,
  rank: Int32Array,
  tick: () => void,
): Pick<Empty, 'effect' | 'call' | 'byCall'> {
  const count = required.length;
  const effect = ints(count);
  const call = ints(count);
  for (let j = 0; j < count; j += 1) {
    if (j % operationsPerTick === 0) tick();
    const i = at(required, j);
    rank[i] = j + 1;
    effect[j] = at(of, i);
    call[j] = at(eventOrder.call, i);
  }
  tick();
  const byCall = ints(count);
  let next = 0;
  for (let n = 0; n < of.length; n += 1) {
    const r = at(rank, at(eventOrder.byCall, n));
    if (r <= 0) continue;
    byCall[next] = r - 1;
    next += 1;
  }
  return { effect, call, byCall };
}

/**
 * Compiles a partition in O(n log n), reusing the `known` effects if given. Propagates exceptions
 * from `tick`.
 */
export function problem<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  tick: () => void,
  known?: Effects<State, Input, Output>,
): Problem<State, Input, Output> {
  tick();
  const pass = betweenPasses(operations.length, tick);
  const eventOrder = positions(operations, pass);
  const found = known ?? effects(model, operations, pass);
  const { of, inputs, outputs, readonly, blind, total, register, text } = found;
  pass();
  const isIdleEffect = (e: number): boolean => at(readonly, e) === 1 && at(total, e) === 1;
  let anyIdle = false;
  for (let e = 0; e < inputs.length && !anyIdle; e += 1) anyIdle = isIdleEffect(e);
  const {
    required,
    return: returned,
    idle,
  } = anyIdle
    ? completed(of, eventOrder, isIdleEffect, pass)
    : { required: eventOrder.byReturn, return: eventOrder.return, idle: ints(0) };
  const rank = ints(of.length);
  for (let n = 0; n < idle.length; n += 1) rank[at(idle, n)] = isIdle;
  pass();
  // Spreading these into the result would dominate the check of a short history.
  const { effect, call, byCall } = intervals(required, of, eventOrder, rank, pass);
  const { classEffect, classStart, optional, optionalCall } = classes(
    of,
    eventOrder,
    rank,
    readonly,
  );
  return {
    model,
    operations,
    tick: paced(tick),
    checkBudget: tick,
    inputs,
    outputs,
    effectOf: of,
    readonly,
    blind,
    total,
    register,
    text,
    growth: byEffect(model.growth, inputs, outputs),
    required,
    return: returned,
    effect,
    call,
    byCall,
    idle,
    classEffect,
    classStart,
    optional,
    optionalCall,
  };
}
