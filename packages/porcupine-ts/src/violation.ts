/** The result for an illegal partition, whose expensive fields are computed lazily. */

import type { Explanation } from './explanation.ts';
import type { PartitionKey } from './model.ts';
import type { Operation } from './operation.ts';
import type { Part } from './partitions.ts';
import type { IllegalPartition } from './result.ts';

type Order<Input, Output> = readonly Operation<Input, Output>[];

/** Called on every access to the corresponding fields. */
export interface Reasons<State, Input, Output> {
  readonly explanation: () => Explanation<State, Input, Output>;
  readonly orders: () => readonly Order<Input, Output>[];
}

/**
 * The lazy fields are own properties, so that copies include them. All instances share the getters:
 * per-instance getters would give each its own hidden class, which is slow to create and to
 * collect.
 */
export class Violation<State, Input, Output> implements IllegalPartition<State, Input, Output> {
  readonly verdict = 'illegal';
  declare readonly key?: PartitionKey;
  readonly operations: Order<Input, Output>;
  readonly steps: number;
  declare readonly partialLinearizations: readonly Order<Input, Output>[];
  declare readonly blocked: Operation<Input, Output>;
  declare readonly statesBefore: readonly State[];
  declare readonly conflict?: Order<Input, Output>;
  readonly #reasons: Reasons<State, Input, Output>;

  constructor(
    { key, operations }: Part<Input, Output>,
    steps: number,
    conflict: Order<Input, Output> | undefined,
    reasons: Reasons<State, Input, Output>,
  ) {
    if (key !== undefined) this.key = key;
    this.operations = operations;
    this.steps = steps;
    if (conflict !== undefined) this.conflict = conflict;
    this.#reasons = reasons;
    Object.defineProperty(this, 'partialLinearizations', Violation.#orders);
    Object.defineProperty(this, 'blocked', Violation.#blocked);
    Object.defineProperty(this, 'statesBefore', Violation.#states);
    // A plain object like the other results, so that it deep-equals its copy.
    Object.setPrototypeOf(this, Object.prototype);
  }

  static readonly #orders = {
    enumerable: true,
    get(this: Violation<unknown, unknown, unknown>) {
      return this.#reasons.orders();
    },
  };

  static readonly #blocked = {
    enumerable: true,
    get(this: Violation<unknown, unknown, unknown>) {
      return this.#reasons.explanation().blocked;
    },
  };

  static readonly #states = {
    enumerable: true,
    get(this: Violation<unknown, unknown, unknown>) {
      return this.#reasons.explanation().statesBefore;
    },
  };
}
