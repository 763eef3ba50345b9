/** Runs jobs on a pool of workers until none is left, the time is up, or one fails. */

import { setImmediate } from 'node:timers/promises';
import { Interrupted } from '#packages/core/errors';
import { budgetClock } from './budget-clock.ts';
import type { ResultsFile } from './results-file.ts';

export interface Batch<Job, Result> {
  /**
   * Called whenever a worker is free, so the job may depend on all results so far. Returns
   * undefined if none is left.
   */
  next(): Job | undefined;
  /** The job's name in `results.jsonl`. It must be stable when the batch is resumed. */
  nameOf(job: Job): string;
  /**
   * Runs the job and returns the result to store. Undefined if it was interrupted or could not run;
   * a resumed batch runs it again.
   */
  run(job: Job): Promise<Result | undefined>;
  /** Receives a stored result when the batch is resumed. */
  restore(result: Result, job: string): void | Promise<void>;
}

export interface BatchOptions<Result> {
  /** The number of concurrent jobs. */
  readonly workers: number;
  /** No job starts after this time. Default: no limit. */
  readonly seconds?: number | undefined;
  /** No job starts after it is aborted. */
  readonly signal?: AbortSignal | undefined;
  /** If omitted, nothing is stored and the batch cannot be resumed. */
  readonly results?: ResultsFile<Result> | undefined;
  /** Default: a stopwatch that starts now. */
  readonly watch?: Stopwatch;
}

/** A batch's total running time, including the time before it was resumed. */
export class Stopwatch {
  #startedMs = budgetClock().nowMs();

  get seconds(): number {
    return (budgetClock().nowMs() - this.#startedMs) / 1000;
  }

  /** Sets the time that has already elapsed. */
  startAt(seconds: number): void {
    this.#startedMs = budgetClock().nowMs() - seconds * 1000;
  }
}

/**
 * A signal to the process group also ends the processes of a job, whose failure may be seen first.
 * Two turns of the event loop include a poll, which delivers the signal.
 */
async function isAborted(signal: AbortSignal | undefined): Promise<boolean> {
  if (signal === undefined) return false;
  for (let turn = 0; turn < 2 && !signal.aborted; turn += 1) await setImmediate();
  return signal.aborted;
}

/**
 * Resolves to the first error that a job threw, if any. It does not reject for it, because the
 * results so far still count. After an abort, that error is Interrupted.
 */
export async function runBatch<Job, Result>(
  batch: Batch<Job, Result>,
  options: BatchOptions<Result>,
): Promise<Error | undefined> {
  const { workers, seconds = Number.POSITIVE_INFINITY, signal, results } = options;
  const { watch = new Stopwatch() } = options;
  const done = new Set<string>();
  for await (const { job, result, seconds: until } of results?.earlier() ?? []) {
    done.add(job);
    await batch.restore(result, job);
    watch.startAt(until);
  }
  let failure: Error | undefined;
  const isOver = (): boolean =>
    signal?.aborted === true || failure !== undefined || watch.seconds >= seconds;
  const work = async (): Promise<void> => {
    while (!isOver()) {
      const job = batch.next();
      if (job === undefined) return;
      const name = batch.nameOf(job);
      if (done.has(name)) continue;
      try {
        const result = await batch.run(job);
        if (result !== undefined) results?.add({ job: name, seconds: watch.seconds, result });
      } catch (error) {
        const isFirst = failure === undefined;
        failure ??= error instanceof Error ? error : new Error(String(error));
        if (isFirst && (await isAborted(signal))) failure = new Interrupted('the run was stopped');
      }
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  return failure;
}

/** One of several parts of a batch, from 1. */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

/**
 * Shards take the seeds round-robin, so that together they cover all of them. `runs` is the total
 * number of seeds, by default unlimited.
 */
export function* seedsOf(
  seed: number,
  { index, of }: Shard,
  runs: number = Number.POSITIVE_INFINITY,
): Generator<number, undefined> {
  for (let offset = index - 1; offset < runs; offset += of) yield seed + offset;
}
