/** Passes results to a search in an order that does not depend on the workers or their number. */

/**
 * Returns how many of the latest results the search does not wait for. The tests of those results
 * can still be running, which keeps the workers busy.
 */
const lagAt = (tests: number): number => Math.min(128, 2 + Math.floor(tests / 8));

/** Passes test results to a search in a deterministic order. */
export class Feedback<Result> {
  readonly #learn: (result: Result) => void;
  /** The results that the search has not received yet, oldest first. */
  readonly #unseen: Promise<Result | undefined>[] = [];
  #tests = 0;

  constructor(learn: (result: Result) => void) {
    this.#learn = learn;
  }

  /**
   * Queues the result of a test. A rejection is ignored here, because the caller also awaits the
   * result.
   */
  add(result: Promise<Result | undefined>): void {
    this.#tests += 1;
    this.#unseen.push(result.catch(() => undefined));
  }

  /**
   * Passes all results but the latest `lag` to the search, waiting for them if necessary. Calls
   * must not overlap.
   */
  async catchUp(lag = lagAt(this.#tests)): Promise<void> {
    for (const pending of this.#unseen.splice(0, this.#unseen.length - lag)) {
      const result = await pending;
      if (result !== undefined) this.#learn(result);
    }
  }
}
