/** The time limit of a check, which its loops poll. */

import { stepsPerClockRead } from './limits.ts';

/** The time limit was reached. The creator of the budget catches it. */
export class OutOfTime extends Error {
  override readonly name = 'OutOfTime';
}

export class Budget {
  readonly endMs: number;
  readonly nowMs: () => number;
  readonly #startMs: number;
  #untilClockRead = stepsPerClockRead;

  constructor(endMs: number, nowMs: () => number) {
    this.endMs = endMs;
    this.nowMs = nowMs;
    this.#startMs = nowMs();
  }

  /** A budget that ends after this time at the latest. */
  atMost(ms: number): Budget {
    return new Budget(Math.min(this.endMs, this.nowMs() + ms), this.nowMs);
  }

  get spentMs(): number {
    return this.nowMs() - this.#startMs;
  }

  get leftMs(): number {
    return this.endMs - this.nowMs();
  }

  /** Counts steps. Throws OutOfTime when time is up. */
  step(steps = 1): void {
    this.#untilClockRead -= steps;
    if (this.#untilClockRead <= 0) this.poll();
  }

  poll(): void {
    this.#untilClockRead = stepsPerClockRead;
    if (this.leftMs <= 0) throw new OutOfTime();
  }
}
