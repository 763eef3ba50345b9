/**
 * The messages between the caller and its workers. Operations are sent once, and then referred to
 * by index.
 */

import type { Operation } from '../operation.ts';
import type { Progress, UnknownReason } from '../result.ts';
import type { ModelReference } from './reference.ts';

export type AnyOperation = Operation<unknown, unknown>;

export type ToThread =
  | {
      readonly kind: 'begin';
      readonly model: ModelReference;
      readonly memoryLimitBytes: number;
      readonly exhaustive: boolean | 'cheap';
      readonly ignoreHints: boolean;
      /** One Int32, set to 1 to make the worker stop and report partial results. */
      readonly stop: SharedArrayBuffer | undefined;
    }
  /** Sent in batches, so that cloning does not block the caller. */
  | { readonly kind: 'operations'; readonly operations: readonly AnyOperation[] }
  | { readonly kind: 'check'; readonly timeLimitMs: number };

/**
 * Class instances do not survive cloning, so such states are sent as the indices of partial
 * linearizations that end in them.
 */
export type SentStates =
  | { readonly kind: 'plain'; readonly states: readonly unknown[] }
  | { readonly kind: 'after'; readonly orders: readonly number[] };

/** Operations are identified by the index at which they were sent. */
export type SentPartition = { readonly steps: number } & (
  | { readonly verdict: 'ok'; readonly linearization: Int32Array }
  | {
      readonly verdict: 'illegal';
      readonly partialLinearizations: readonly Int32Array[];
      readonly blocked: number;
      readonly statesBefore: SentStates;
      readonly conflict: Int32Array | undefined;
    }
  | {
      readonly verdict: 'unknown';
      readonly partialLinearizations: readonly Int32Array[];
      readonly reason: UnknownReason;
    }
);

export type FromThread =
  | { readonly kind: 'progress'; readonly progress: Progress }
  /** In the order in which the partitions were sent. */
  | { readonly kind: 'result'; readonly partitions: readonly SentPartition[] }
  /** An exception from the model or from importing it. */
  | { readonly kind: 'failed'; readonly error: Error };
