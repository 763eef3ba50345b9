/**
 * Shapes: the standard data types that have a fast path. A shape's `view` translates a model's
 * operations to that type.
 *
 * A shape is a hint about the whole model, whose `step` must behave exactly like the type. Omitting
 * it is always safe, but a wrong one causes wrong verdicts.
 */

/** A no-op: always legal and read-only, such as a read without a result. */
interface Nothing {
  readonly kind: 'nothing';
}

/** A lock or a boolean flag. */
export type ToggleView =
  | Nothing
  /** Legal only if the current value is not `to`. */
  | { readonly kind: 'flip'; readonly to: boolean }
  | { readonly kind: 'see'; readonly value: boolean };

export type SetView =
  | Nothing
  /** `changed`: whether the set changed; undefined if that was not reported. */
  | {
      readonly kind: 'add' | 'remove';
      readonly element: unknown;
      readonly changed: boolean | undefined;
    }
  | { readonly kind: 'contains'; readonly element: unknown; readonly contains: boolean }
  | { readonly kind: 'read'; readonly elements: readonly unknown[] };

export type CounterView =
  | Nothing
  | { readonly kind: 'add'; readonly delta: number }
  | { readonly kind: 'read'; readonly value: number };

/** Queues and stacks. */
export type BufferView =
  | Nothing
  | { readonly kind: 'put'; readonly value: unknown }
  | { readonly kind: 'take'; readonly value: unknown }
  | { readonly kind: 'found-empty' }
  /** A take with an unknown result: removes the next value, if any. */
  | { readonly kind: 'take-unknown' };

/** A string. Its initial value counts as a put that precedes everything. */
export type TextView =
  | Nothing
  /** A read. */
  | { readonly kind: 'value'; readonly value: string }
  | { readonly kind: 'put'; readonly value: string }
  | { readonly kind: 'append'; readonly value: string }
  /** A successful cas: legal iff the string is `from`. */
  | { readonly kind: 'cas'; readonly from: string; readonly to: string };

/**
 * In every shape, `view` returns undefined for an operation that does not fit. The partition is
 * then searched.
 */
export interface ToggleShape<Input, Output> {
  readonly kind: 'toggle';
  readonly initial: boolean;
  view(input: Input, output: Output | undefined): ToggleView | undefined;
}

export interface SetShape<Input, Output> {
  readonly kind: 'set';
  readonly initial: readonly unknown[];
  view(input: Input, output: Output | undefined): SetView | undefined;
}

export interface CounterShape<Input, Output> {
  readonly kind: 'counter';
  readonly initial: number;
  view(input: Input, output: Output | undefined): CounterView | undefined;
}

export interface BufferShape<Input, Output> {
  readonly kind: 'queue' | 'stack';
  /** In the order in which they were put. */
  readonly initial: readonly unknown[];
  view(input: Input, output: Output | undefined): BufferView | undefined;
}

export interface TextShape<Input, Output> {
  readonly kind: 'text';
  readonly initial: string;
  /**
   * With `isUnknown`, the operation is indeterminate: describe the case in which it changes the
   * state.
   */
  view(input: Input, output: Output | undefined, isUnknown: boolean): TextView | undefined;
}

export type Shape<Input, Output> =
  | TextShape<Input, Output>
  | ToggleShape<Input, Output>
  | SetShape<Input, Output>
  | CounterShape<Input, Output>
  | BufferShape<Input, Output>;

/** Adapts a shape to wrapped inputs. */
export function wrapped<Outer, Input, Output>(
  shape: Shape<Input, Output>,
  unwrap: (outer: Outer) => Input,
): Shape<Outer, Output> {
  // The view's result keeps the type of its kind of shape, which TypeScript cannot follow through
  // the union.
  const view = (outer: Outer, output: Output | undefined, isUnknown: boolean) =>
    shape.view(unwrap(outer), output, isUnknown);
  return { ...shape, view } as Shape<Outer, Output>;
}
