/** The sequential specification of an object, and the optional hints that speed up checking. */

import type { Operation } from './operation.ts';
import type { Shape } from './shape.ts';

/** Returned by `step` for an operation that is impossible in the given state. */
export const illegal: unique symbol = Symbol('illegal');
export type Illegal = typeof illegal;

export type PartitionKey = string | number;

/**
 * A sequential specification. Only `init` and `step` are required; the rest makes checking faster
 * or results easier to read. All functions must be pure. Omitting a hint is always safe, but a
 * wrong hint causes wrong verdicts.
 */
export interface Model<State, Input, Output> {
  /** For messages. */
  readonly name?: string;

  /** The initial state, of each partition if there are several. */
  init(): State;

  /**
   * The state after applying `input`, or `illegal` if it cannot return `output` in `state`.
   * `output` is undefined if the operation is indeterminate or has no result: then accept any
   * output. Must not mutate `state`.
   */
  step(state: State, input: Input, output: Output | undefined): State | Illegal;

  /**
   * The key of the independent object that this input accesses. A history is linearizable iff each
   * partition is, and partitions are much cheaper to check. Inputs with different keys must not
   * affect each other. Return undefined for an input that accesses all keys; its history is then
   * checked as a whole.
   */
  partition?(input: Input): PartitionKey | undefined;

  /**
   * State equality. By default, primitives are compared by value, plain objects, arrays, maps and
   * sets by contents, and other objects by identity, which is correct but slow.
   */
  equal?(a: State, b: State): boolean;

  /**
   * Equal states must have equal hashes. Provide it along with `equal`, or state lookups take
   * linear time.
   */
  hash?(state: State): number | string;

  /** Formats an operation for display: `read → 3`. */
  describe?(input: Input, output: Output | undefined): string;

  /** Formats a state for display. */
  describeState?(state: State): string;

  /**
   * Hint: this operation never changes the state, although it may be illegal. The search need not
   * try it at several positions.
   */
  readonly?(input: Input, output: Output | undefined): boolean;

  /**
   * Hint: this operation is a blind write, which is legal in every state and always yields the same
   * state.
   */
  blind?(input: Input, output: Output | undefined): boolean;

  /** Hint: this operation is legal in every state. Implied by `blind`. */
  total?(input: Input, output: Output | undefined): boolean;

  /** Hint: the state grows monotonically between overwrites, like a string under appends. */
  readonly growth?: Growth<State, Input, Output>;

  /**
   * Hint: the equivalent register operation, which must match `step` exactly; undefined if there is
   * none. With `isUnknown`, the operation is indeterminate: describe the case in which it changes
   * the state.
   */
  asRegister?(
    input: Input,
    output: Output | undefined,
    isUnknown: boolean,
  ): RegisterView<State> | undefined;

  /** Hint: the object is a standard data type that has a fast path. */
  readonly shape?: Shape<Input, Output>;

  /**
   * Hint: the object consists of independent fields, like registers that are accessed in
   * transactions.
   */
  readonly fields?: Fields<Input, Output>;
}

/** An operation's access to one field, as input and output of that field's model. */
export interface FieldPart {
  readonly field: string;
  readonly input: unknown;
  readonly output: unknown;
}

export interface FieldAlone {
  readonly model: Model<unknown, unknown, unknown>;
  /** One for each operation of the history. */
  readonly parts: readonly FieldPart[];
  /**
   * One for each operation of the history: if it is indeterminate but its effect was observed, the
   * interval in which it took effect.
   */
  readonly spans?: readonly (Span | undefined)[];
}

/** An interval on the history's clock. */
export interface Span {
  readonly call: number;
  readonly return: number;
}

/**
 * Describes an object whose fields are independent, except that an operation may access several
 * atomically. A wrong description causes wrong verdicts.
 */
export interface Fields<Input, Output> {
  /**
   * Returns a model of one field, which need only be correct for `history`: all accesses to that
   * field. Also returns each operation's part, rewritten for that model if necessary.
   */
  alone(field: string, history: readonly Operation<FieldPart, undefined>[]): FieldAlone;
  /**
   * Decomposes an operation into alternatives, each with at most one part per field. The operation
   * is legal iff all parts of some alternative are, and then has their effects. Several
   * alternatives must all be read-only. With `isUnknown`, the operation is indeterminate: return
   * the one alternative that changes the state, if any. Undefined if it cannot be decomposed.
   */
  ways(
    input: Input,
    output: Output | undefined,
    isUnknown: boolean,
  ): readonly (readonly FieldPart[])[] | undefined;
}

/** Describes how states grow. A wrong description causes wrong verdicts. */
export interface Growth<State, Input, Output> {
  /** Whether the operation may replace the state instead of extending it. */
  jumps(input: Input, output: Output | undefined): boolean;
  /**
   * May return false only if no sequence of non-jumping operations leads from `state` to one in
   * which this operation is legal.
   */
  leadsTo(state: State, input: Input, output: Output | undefined): boolean;
}

/** `cas` is a successful compare-and-set: legal iff the register holds `from`. */
export type RegisterView<Value> =
  | { readonly kind: 'read'; readonly value: Value }
  | { readonly kind: 'write'; readonly value: Value }
  | { readonly kind: 'cas'; readonly from: Value; readonly to: Value };
