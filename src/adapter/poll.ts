/** Coalesces the status requests of many callers, so that they do not flood a recovering server. */

import { timeoutTag } from '#packages/core/client/connection';

const firstBackoffMs = 25;
/** A request that takes longer no longer holds back the next one. */
const abandonAfterMs = 5_000;

/** Returns a pause that has doubled `times` times from `firstMs`, but not beyond `maxMs`. */
export const backoffMs = (firstMs: number, times: number, maxMs = firstMs): number =>
  Math.min(firstMs * 2 ** times, maxMs);

export class PollTimeout extends Error {}

/** Keeps at most one request in flight, and backs off exponentially after failures. */
export class Poll<T> {
  readonly #request: () => Promise<T>;
  readonly #maxBackoffMs: number;
  readonly #now: () => number;
  #last: Promise<T> | undefined;
  /** Until then callers share the last request: its pending result, or its failure. */
  #sharedUntilMs = 0;
  #failures = 0;

  constructor(request: () => Promise<T>, maxBackoffMs = 1000, now = () => performance.now()) {
    this.#request = request;
    this.#maxBackoffMs = maxBackoffMs;
    this.#now = now;
  }

  async within(timeoutMs: number): Promise<T> {
    const { promise: timeout, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(
      () => reject(new PollTimeout(`${timeoutTag} in ${timeoutMs} ms`)),
      timeoutMs,
    );
    try {
      return await Promise.race([this.#current(), timeout]);
    } finally {
      clearTimeout(timer);
    }
  }

  #current(): Promise<T> {
    if (this.#last !== undefined && this.#now() < this.#sharedUntilMs) return this.#last;
    const request = this.#request();
    this.#last = request;
    this.#sharedUntilMs = this.#now() + abandonAfterMs;
    const settle = (hasFailed: boolean) => (): void => {
      if (this.#last !== request) return;
      this.#failures = hasFailed ? this.#failures + 1 : 0;
      const pauseMs = backoffMs(firstBackoffMs, this.#failures - 1, this.#maxBackoffMs);
      this.#sharedUntilMs = hasFailed ? this.#now() + pauseMs : 0;
    };
    request.then(settle(false), settle(true));
    return request;
  }
}
