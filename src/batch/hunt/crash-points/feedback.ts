/** Passes results to a search in an order that does not depend on the workers or their number. */

/** How many of the latest results a search does without. Their tests keep the workers busy. */
const lagAt = (tests: number): number => Math.min(128, 2 + Math.floor(tests / 8));

/** Passes test results to a search in a deterministic order. */
export class Feedback<Result> {
  readonly #learn: (result: Result) => void;
  /** Oldest first. */
  readonly #unseen: Promise<Result | undefined>[] = [];
  #tests = 0;

  constructor(learn: (result: Result) => void) {
    this.#learn = learn;
  }

  /** A rejection is ignored, because the caller also awaits the result. */
  add(result: Promise<Result | undefined>): void {
    this.#tests += 1;
    this.#unseen.push(result.catch(() => undefined));
  }

  /** Waits for all results but the latest `lag`. Calls must not overlap. */
  async catchUp(lag = lagAt(this.#tests)): Promise<void> {
    for (const pending of this.#unseen.splice(0, this.#unseen.length - lag)) {
      const result = await pending;
      if (result !== undefined) this.#learn(result);
    }
  }
}
