/**
 * The time and memory budget of one check. Only this module reads the clock: time decides whether
 * there is a verdict, never which.
 */

import type { CheckOptions, StopSignal, UnknownReason } from './result.ts';

const defaultMemoryLimitBytes = 512 * 2 ** 20;
const smallestMemoryLimitBytes = 2 ** 20;
const progressEveryMs = 100;

/** Unwinds the stack when the budget is spent. Never escapes `check`. */
export class OutOfTime extends Error {
  override readonly name = 'OutOfTime';
}

export class Budget {
  readonly memoryLimitBytes: number;
  readonly #startMs = performance.now();
  readonly #timeLimitMs: number;
  readonly #signal: StopSignal | undefined;
  #progressMs = progressEveryMs;

  /** Throws RangeError for an invalid limit. */
  constructor(options: CheckOptions) {
    const { timeLimitMs = Infinity, memoryLimitBytes = defaultMemoryLimitBytes } = options;
    if (!(timeLimitMs > 0)) {
      throw new RangeError(`timeLimitMs is ${timeLimitMs}; pass a positive number, or omit it`);
    }
    if (!(memoryLimitBytes >= smallestMemoryLimitBytes)) {
      throw new RangeError(
        `memoryLimitBytes is ${memoryLimitBytes}; give at least ${smallestMemoryLimitBytes}`,
      );
    }
    this.#timeLimitMs = timeLimitMs;
    this.#signal = options.signal;
    this.memoryLimitBytes = memoryLimitBytes;
  }

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  get spent(): boolean {
    return this.#signal?.aborted === true || this.elapsedMs >= this.#timeLimitMs;
  }

  /** Why it is spent. */
  get reason(): UnknownReason {
    return this.#signal?.aborted === true ? 'aborted' : 'time-limit';
  }

  /** True about every 100 ms. */
  progressIsDue(): boolean {
    if (this.elapsedMs < this.#progressMs) return false;
    this.#progressMs = this.elapsedMs + progressEveryMs;
    return true;
  }

  /** For long loops outside of the search. Throws OutOfTime. */
  readonly tick = (): void => {
    if (this.spent) throw new OutOfTime();
  };
}

const maxCallsPerCheck = 1024;
/** The target range for the time between two budget checks. */
const checkIntervalMs = { least: 1, most: 10 };

/**
 * Throttles `tick` for hot loops whose cost per iteration is unknown. It starts by forwarding every
 * call, and adapts until `tick` runs every 1 to 10 ms.
 */
export function paced(tick: () => void): () => void {
  let callsPerCheck = 1;
  let left = 1;
  let checkedMs = performance.now();
  return () => {
    left -= 1;
    if (left > 0) return;
    tick();
    const nowMs = performance.now();
    const passedMs = nowMs - checkedMs;
    checkedMs = nowMs;
    if (passedMs > checkIntervalMs.most) callsPerCheck = Math.max(1, callsPerCheck >> 2);
    else if (passedMs < checkIntervalMs.least) {
      callsPerCheck = Math.min(maxCallsPerCheck, callsPerCheck * 2);
    }
    left = callsPerCheck;
  };
}
