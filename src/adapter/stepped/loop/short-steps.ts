/**
 * Decides which steps are short when a run with a liveness failure is repeated to rule out long
 * steps as its cause. Stalled nodes often respond to each other without end, and short steps would
 * multiply the cost of that, so messages have a budget.
 */

/**
 * The budget of messages, as a token bucket. Heartbeats and probes need less than its refill rate.
 */
const messageBudget = { most: 2000, perTimeout: 200 };

export class ShortSteps {
  readonly #timeoutNs: number;
  #tokens = messageBudget.most;
  #last: { readonly nowNs: number; readonly messages: number } | undefined;

  constructor(electionTimeoutMs: number) {
    this.#timeoutNs = electionTimeoutMs * 1e6;
  }

  /**
   * Returns whether the budget allows a short step. `messages` is the test's total number of
   * messages.
   */
  allows(nowNs: number, messages: number): boolean {
    const last = this.#last ?? { nowNs, messages };
    const earned = (messageBudget.perTimeout * (nowNs - last.nowNs)) / this.#timeoutNs;
    const left = this.#tokens + earned - (messages - last.messages);
    this.#tokens = Math.min(messageBudget.most, Math.max(-messageBudget.perTimeout, left));
    this.#last = { nowNs, messages };
    return left > 0;
  }
}
