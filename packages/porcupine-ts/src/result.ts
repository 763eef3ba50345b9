/** The options and results of `check`. */

import type { PartitionKey } from './model.ts';
import type { Operation } from './operation.ts';

/** `unknown` is inconclusive: a limit was reached first. */
export type Verdict = 'ok' | 'illegal' | 'unknown';

export interface CheckOptions {
  /**
   * After this time the verdict is `unknown`. Must be positive, and may be fractional. Default: no
   * limit.
   */
  readonly timeLimitMs?: number;
  /**
   * The size of the search's caches. Reaching it causes evictions, which cost time but never affect
   * the verdict. Default 512 MiB, at least 1 MiB.
   */
  readonly memoryLimitBytes?: number;
  /**
   * Whether to continue after one partition is found illegal. By default, the rest stay `unknown`.
   * `'cheap'` finishes the current round, so that every partition gets the fast paths but no long
   * search. True checks them all. `checkInWorkers` stops the other threads unless it is true.
   */
  readonly exhaustive?: boolean | 'cheap';
  /**
   * Uses only the model's init, step, equal, hash and partition, for benchmarks and cross-checks.
   * Default false.
   */
  readonly ignoreHints?: boolean;
  /** Called at most about every 100 ms. */
  readonly onProgress?: (progress: Progress) => void;
  /**
   * Aborts the check with `unknown`. `check` polls it along with the time limit; since `check`
   * blocks, `onProgress` can abort it but a timer cannot. `checkInWorkers` stops immediately.
   */
  readonly signal?: StopSignal;
}

/**
 * The subset of `AbortSignal` that is used, so that these types depend on neither Node's nor the
 * DOM's.
 */
export interface StopSignal {
  readonly aborted: boolean;
  readonly addEventListener?: (type: 'abort', listener: () => void) => void;
  readonly removeEventListener?: (type: 'abort', listener: () => void) => void;
}

export interface Progress {
  readonly elapsedMs: number;
  /** Model steps and configurations tried so far. */
  readonly steps: number;
  readonly partitionsDecided: number;
  readonly partitions: number;
}

/**
 * Why a partition is `unknown`: a limit, the signal, or another partition was illegal already and
 * `exhaustive` was not true.
 */
export type UnknownReason = 'time-limit' | 'aborted' | 'another-partition-is-illegal';

interface PartitionBase<Input, Output> {
  /** The result of the model's `partition`, if it has one. */
  readonly key?: PartitionKey;
  /** All operations of this partition, in the order given. */
  readonly operations: readonly Operation<Input, Output>[];
  /** Configurations tried. */
  readonly steps: number;
}

export interface OkPartition<Input, Output> extends PartitionBase<Input, Output> {
  readonly verdict: 'ok';
  /**
   * Every completed operation, and those unknown ones that had to take effect, in an order the
   * model accepts.
   */
  readonly linearization: readonly Operation<Input, Output>[];
}

/**
 * `blocked`, `statesBefore` and `partialLinearizations` may be computed on first access, because
 * they can cost much more than the verdict.
 */
export interface IllegalPartition<State, Input, Output> extends PartitionBase<Input, Output> {
  readonly verdict: 'illegal';
  /**
   * Maximal orders that the model accepts, longest first. There is at least one, possibly empty. A
   * register with up to 10 000 operations has up to nine.
   */
  readonly partialLinearizations: readonly (readonly Operation<Input, Output>[])[];
  /**
   * An operation that cannot be linearized together with everything that returned before it. It is
   * the first such operation by return, unless finding that would take a long search.
   */
  readonly blocked: Operation<Input, Output>;
  /**
   * The possible states at the point where `blocked` should have taken effect; a sample, if there
   * are many.
   */
  readonly statesBefore: readonly State[];
  /** A small set of operations that contradict each other, if the algorithm found one. */
  readonly conflict?: readonly Operation<Input, Output>[];
}

export interface UnknownPartition<Input, Output> extends PartitionBase<Input, Output> {
  readonly verdict: 'unknown';
  readonly reason: UnknownReason;
  /** How far the search got: the longest accepted orders it has seen, the longest first. */
  readonly partialLinearizations: readonly (readonly Operation<Input, Output>[])[];
}

export type PartitionResult<State, Input, Output> =
  | OkPartition<Input, Output>
  | IllegalPartition<State, Input, Output>
  | UnknownPartition<Input, Output>;

export interface CheckResult<State, Input, Output> {
  /** `illegal` if any partition is, else `unknown` if any partition is, else `ok`. */
  readonly verdict: Verdict;
  /** In order of first appearance. */
  readonly partitions: readonly PartitionResult<State, Input, Output>[];
  readonly steps: number;
  readonly elapsedMs: number;
}
