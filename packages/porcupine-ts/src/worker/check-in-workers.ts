/**
 * Runs `check` in worker threads. Partitions are distributed among the workers, each of which
 * time-slices its own, and the calling thread stays responsive.
 *
 *     caller    import model, partition, distribute       | gather, stop the others, merge
 *     workers           import model, receive, check      |
 */

import { Budget, OutOfTime } from '../budget.ts';
import type { Operation } from '../operation.ts';
import { type Part, partitions } from '../partitions.ts';
import type { CheckOptions, CheckResult, PartitionResult, StopSignal } from '../result.ts';
import { received, undecided } from './received.ts';
import { type AnyModel, type ModelReference, resolveModel, sendable } from './reference.ts';
import { parallelism, type WorkerLike } from './start.ts';
import { Stop } from './stop.ts';
import { WorkerHandle } from './worker-handle.ts';

export interface CheckInWorkersOptions extends CheckOptions {
  /**
   * The maximum number of threads, at most one per partition. Default: the available parallelism.
   */
  readonly workers?: number;
  readonly signal?: Required<StopSignal>;
  /**
   * For browsers: creates a web worker from `porcupine-ts/worker`, if a bundler has moved that
   * script.
   */
  readonly createWorker?: () => WorkerLike;
}

/** How long stopped workers get to report partial results before they are terminated. */
const graceMs = 40;
const progressEveryMs = 100;
const smallestMemoryLimitBytes = 2 ** 20;
/** A longer timeout overflows and fires immediately. */
const timerMsMax = 2 ** 31 - 1;

const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

const stepsOf = (result: readonly { readonly steps: number }[] | undefined): number | undefined =>
  result?.reduce((total, { steps }) => total + steps, 0);

/** Assigns each partition, largest first, to the thread with the fewest operations. */
function balance<Input, Output>(
  parts: readonly Part<Input, Output>[],
  threads: number,
): readonly (readonly number[])[] {
  const shares = Array.from({ length: threads }, () => ({ parts: [] as number[], operations: 0 }));
  const size = (part: number): number => parts[part]?.operations.length ?? 0;
  const largestFirst = [...parts.keys()].sort((a, b) => size(b) - size(a));
  for (const part of largestFirst) {
    const lightest = shares.reduce((a, b) => (b.operations < a.operations ? b : a));
    lightest.parts.push(part);
    lightest.operations += size(part);
  }
  return shares.map((share) => share.parts);
}

class Run<Input, Output> {
  readonly #reference: ModelReference;
  readonly #history: readonly Operation<Input, Output>[];
  readonly #options: CheckInWorkersOptions;
  readonly #budget: Budget;
  readonly #stop = new Stop();
  readonly #stopFlag: Int32Array<SharedArrayBuffer> | undefined;
  #parts: readonly Part<Input, Output>[] = [];
  #workers: readonly WorkerHandle<Input, Output>[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #nextProgressMs = progressEveryMs;

  constructor(
    reference: ModelReference,
    history: readonly Operation<Input, Output>[],
    options: CheckInWorkersOptions,
  ) {
    this.#reference = sendable(reference);
    this.#history = history;
    this.#options = options;
    this.#budget = new Budget(options);
    const { workers, timeLimitMs = Infinity, signal } = options;
    if (workers !== undefined && !(Number.isInteger(workers) && workers > 0)) {
      throw new RangeError(`workers is ${workers}; pass a positive integer, or omit it`);
    }
    // Without cross-origin isolation there is no shared memory, so workers are simply terminated.
    if (typeof SharedArrayBuffer === 'function') {
      this.#stopFlag = new Int32Array(new SharedArrayBuffer(4));
    }
    if (timeLimitMs <= timerMsMax) {
      this.#timer = setTimeout(() => this.#stop.because('time-limit'), timeLimitMs);
    }
    signal?.addEventListener('abort', this.#abort);
    if (signal?.aborted === true) this.#abort();
  }

  async result(): Promise<CheckResult<unknown, Input, Output>> {
    const model = await Promise.race([resolveModel(this.#reference), this.#stop.happened]);
    if (model) this.#partition(model);
    if (this.#parts.length > 0 && this.#stop.reason === undefined) await this.#dispatch();
    const results = this.#parts.map((part) => undecided(part, this.#stop.reason ?? 'time-limit'));
    if (model) this.#receive(model, results);
    return this.#result(results);
  }

  /** Leaves no thread and no timer behind. */
  async end(): Promise<void> {
    clearTimeout(this.#timer);
    this.#options.signal?.removeEventListener('abort', this.#abort);
    await Promise.all(this.#workers.map((worker) => worker.end()));
  }

  readonly #abort = (): void => this.#stop.because('aborted');

  #partition(model: AnyModel): void {
    try {
      this.#parts = partitions<unknown, Input, Output>(model, this.#history, this.#budget.tick);
    } catch (error) {
      if (!(error instanceof OutOfTime)) throw error;
      this.#stop.because(this.#budget.reason);
    }
  }

  async #dispatch(): Promise<void> {
    const { workers = parallelism(), timeLimitMs = Infinity, createWorker } = this.#options;
    const threads = Math.min(workers, this.#parts.length);
    const started: WorkerHandle<Input, Output>[] = [];
    this.#workers = started;
    for (const share of balance(this.#parts, threads)) {
      started.push(
        new WorkerHandle(share, this.#parts, { onUpdate: () => this.#onUpdate(), createWorker }),
      );
    }
    const begin = {
      kind: 'begin',
      model: this.#reference,
      memoryLimitBytes: Math.max(
        smallestMemoryLimitBytes,
        Math.floor(this.#budget.memoryLimitBytes / threads),
      ),
      exhaustive: this.#options.exhaustive ?? false,
      ignoreHints: this.#options.ignoreHints === true,
      stop: this.#stopFlag?.buffer,
    } as const;
    const timeLeftMs = (): number => timeLimitMs - this.#budget.elapsedMs;
    const submitted = started.map((worker) => worker.submit(begin, timeLeftMs, this.#stop));
    const all = Promise.all([...submitted, ...started.map((worker) => worker.done)]);
    await Promise.race([all, this.#stop.happened]);
    if (this.#stop.reason === undefined) return;
    // Workers that poll the flag respond within about a millisecond; the others are in a long step.
    if (this.#stopFlag !== undefined) Atomics.store(this.#stopFlag, 0, 1);
    const settled = Promise.allSettled(started.map((worker) => worker.done));
    await Promise.race([settled, sleep(this.#stopFlag === undefined ? 0 : graceMs)]);
  }

  #onUpdate(): void {
    const isIllegal = this.#workers.some(({ result }) =>
      result?.some(({ verdict }) => verdict === 'illegal'),
    );
    if (isIllegal && this.#options.exhaustive !== true) {
      this.#stop.because('another-partition-is-illegal');
    }
    const { onProgress } = this.#options;
    if (onProgress === undefined || this.#stop.reason !== undefined) return;
    const { elapsedMs } = this.#budget;
    if (elapsedMs < this.#nextProgressMs) return;
    this.#nextProgressMs = elapsedMs + progressEveryMs;
    const sum = (of: (worker: WorkerHandle<Input, Output>) => number): number =>
      this.#workers.reduce((total, worker) => total + of(worker), 0);
    onProgress({
      elapsedMs,
      steps: sum(({ progress, result }) => stepsOf(result) ?? progress?.steps ?? 0),
      partitionsDecided: sum(
        ({ progress, result, parts }) =>
          (result === undefined ? progress?.partitionsDecided : parts.length) ?? 0,
      ),
      partitions: this.#parts.length,
    });
  }

  /** Stores each worker's results at their partitions' indices. */
  #receive(model: AnyModel, results: PartitionResult<unknown, Input, Output>[]): void {
    const stopped = this.#stop.reason;
    for (const share of this.#workers) {
      if (share.result === undefined) continue;
      const { operations, parts } = share;
      for (const [nth, sentPart] of share.result.entries()) {
        const index = parts[nth] ?? -1;
        const part = this.#parts[index];
        if (part === undefined) continue;
        results[index] = received(part, sentPart, { model, operations, stopped });
      }
    }
  }

  #result(results: PartitionResult<unknown, Input, Output>[]): CheckResult<unknown, Input, Output> {
    // Stopped before partitioning: report the whole history as one unknown partition.
    if (this.#parts.length === 0 && this.#stop.reason !== undefined) {
      const all = { key: undefined, operations: this.#history };
      results.push(undecided(all, this.#stop.reason));
    }
    const verdicts = results.map(({ verdict }) => verdict);
    return {
      verdict: (['illegal', 'unknown'] as const).find((one) => verdicts.includes(one)) ?? 'ok',
      partitions: results,
      steps: results.reduce((total, { steps }) => total + steps, 0),
      elapsedMs: this.#budget.elapsedMs,
    };
  }
}

/**
 * Like `check`, but checks partitions in parallel in worker threads or web workers, without
 * blocking the caller. The first illegal partition stops the others, unless `exhaustive` is true.
 * Inputs, outputs and states must be plain data, since they are cloned. Rejects with TypeError for
 * an invalid model reference or an operation that cannot be cloned, and otherwise with the errors
 * of `check`. No worker outlives the call.
 */
export async function checkInWorkers<Input, Output>(
  model: ModelReference,
  history: readonly Operation<Input, Output>[],
  options: CheckInWorkersOptions = {},
): Promise<CheckResult<unknown, Input, Output>> {
  const run = new Run(model, history, options);
  try {
    return await run.result();
  } finally {
    await run.end();
  }
}
