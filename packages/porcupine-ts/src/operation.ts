/**
 * The operations of a history: each client's inputs and outputs, with their times.
 *
 *     client 1   |--- write 7 ---|
 *     client 2           |--- read -> 7 ---|
 *     client 3      |--- write 9 ...............  indeterminate: may take effect later, or never
 */

interface Called<Input> {
  /** For messages; the checker does not need it. */
  readonly id?: string | number;
  readonly client?: string | number;
  readonly input: Input;
  /** When it was called, in any unit and on any clock that all operations of the history share. */
  readonly call: number;
}

/** Took effect exactly once, at some moment in [call, return]. */
export interface CompletedOperation<Input, Output> extends Called<Input> {
  readonly kind: 'completed';
  /** Undefined if the response carries no information. */
  readonly output: Output | undefined;
  readonly return: number;
}

/** Indeterminate: took effect once at some point after its call, or never. */
export interface UnknownOperation<Input> extends Called<Input> {
  readonly kind: 'unknown';
}

/**
 * Intervals are closed: if one operation returns exactly when another is called, either may come
 * first. Omit operations that definitely failed.
 */
export type Operation<Input, Output> = CompletedOperation<Input, Output> | UnknownOperation<Input>;

/** A history without timestamps is a sequence of these events. */
export type Event<Input, Output> =
  | {
      readonly kind: 'call';
      readonly id: string | number;
      readonly client?: string | number;
      readonly input: Input;
    }
  | { readonly kind: 'return'; readonly id: string | number; readonly output: Output | undefined }
  /** Definitely did not take effect. */
  | { readonly kind: 'failed'; readonly id: string | number }
  /** Indeterminate. Equivalent to a call that never completes. */
  | { readonly kind: 'unknown'; readonly id: string | number };
