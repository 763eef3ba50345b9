/** How the operations of a history become inputs and outputs of a model. */

import { BadInput } from '../errors.ts';
import type { Key, Operation, Pair } from '../history/operation.ts';
import { show } from '../history/source.ts';
import type { Model } from '../model.ts';

/**
 * An operation as a model's input and output. `output` is undefined if the result is unknown or
 * uninformative.
 */
export interface Translated {
  readonly input: unknown;
  readonly output: unknown;
  /** A no-op, which can be dropped. */
  readonly idle: boolean;
}

/** A model with its initial state, and the translation of history operations for it. */
export interface Subject {
  /** Takes the results of `translate`. The caller does the partitioning. */
  readonly model: Model<unknown, unknown, unknown>;
  /** An operation's partition key. */
  readonly keyOf: (op: Operation) => Key | undefined;
  /** `pair` must not be a definite failure. Throws BadInput for an unsupported operation. */
  readonly translate: (pair: Pair) => Translated;
  /**
   * Replaces `translate` if an operation's meaning depends on the others on its key, which are
   * passed in call order.
   */
  readonly translateAmong?: (operations: readonly Pair[]) => Subject['translate'];
}

/** The value of an `ok` completion, otherwise undefined. */
export const learnt = ({ completion }: Pair): unknown =>
  completion?.type === 'ok' ? completion.value : undefined;

export const isOk = ({ completion }: Pair): boolean => completion?.type === 'ok';

/** The error for an operation or result that the model does not support. */
export function noSuchOperation({ invoke, completion }: Pair, allowed: string): BadInput {
  const result = completion?.type === 'ok' ? completion.value : undefined;
  const present = [invoke.value ?? undefined, result ?? undefined].filter(
    (one) => one !== undefined,
  );
  const values =
    present.length === 0 ? 'without a value' : present.map((one) => show(one)).join(' -> ');
  return new BadInput(
    `operation ${invoke.index}: ${invoke.f} ${values} is not an operation of this model. Allowed: ${allowed}. Choose the model that fits the history.`,
  );
}
