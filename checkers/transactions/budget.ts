/** The time and memory limits of a check, which its loops poll. */

import { stepsPerClockRead } from './limits.ts';

export type Limit = 'time' | 'memory';

/** The limit and the flag that raises it. */
export const limitInWords = (
  limit: Limit,
  {
    timeLimitMs,
    memoryLimitBytes,
  }: { readonly timeLimitMs: number; readonly memoryLimitBytes: number },
): string =>
  limit === 'time'
    ? `the time limit of ${timeLimitMs / 1000} s (--time-limit, --check-timeout)`
    : `the ${Math.round(memoryLimitBytes / 2 ** 20)} MiB of memory that were left (NODE_OPTIONS=--max-old-space-size)`;

/** The creator of the budget catches it. */
export class LimitReached extends Error {
  override readonly name = 'LimitReached';
  readonly limit: Limit;

  constructor(limit: Limit) {
    super(`out of ${limit}`);
    this.limit = limit;
  }
}

export class OutOfTime extends LimitReached {
  constructor() {
    super('time');
  }
}

export type HeapGuard = (extraBytes: number) => boolean;

export class Budget {
  readonly #isHeapFull: HeapGuard | undefined;
  readonly endMs: number;
  readonly nowMs: () => number;
  readonly #startMs: number;
  #untilClockRead = stepsPerClockRead;

  /** `isHeapFull` is for checks whose memory cannot be estimated beforehand. */
  constructor(endMs: number, nowMs: () => number, isHeapFull?: HeapGuard) {
    this.#isHeapFull = isHeapFull;
    this.endMs = endMs;
    this.nowMs = nowMs;
    this.#startMs = nowMs();
  }

  /** A budget that ends after this time at the latest. */
  atMost(ms: number): Budget {
    return new Budget(Math.min(this.endMs, this.nowMs() + ms), this.nowMs, this.#isHeapFull);
  }

  get spentMs(): number {
    return this.nowMs() - this.#startMs;
  }

  get leftMs(): number {
    return this.endMs - this.nowMs();
  }

  /** Counts steps. Throws LimitReached when time is up or the heap is full. */
  step(steps = 1): void {
    this.#untilClockRead -= steps;
    if (this.#untilClockRead <= 0) this.poll();
  }

  poll(): void {
    this.#untilClockRead = stepsPerClockRead;
    if (this.leftMs <= 0) throw new OutOfTime();
    this.reserve(0);
  }

  /** Called before a large allocation. Throws LimitReached if it would not fit. */
  reserve(bytes: number): void {
    if (this.#isHeapFull?.(bytes) === true) throw new LimitReached('memory');
  }
}
