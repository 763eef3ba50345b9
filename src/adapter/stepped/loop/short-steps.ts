/**
 * Decides which steps are short in a run that confirms a stall. Stalled nodes often respond to each
 * other without end, and short steps would multiply the cost of that, so messages have a budget.
 */

/** A token bucket. Heartbeats and probes need less than its rate. */
const messageBudget = { most: 2000, perTimeout: 200 };

export class ShortSteps {
  readonly #timeoutNs: number;
  #tokens = messageBudget.most;
  #last: { readonly nowNs: number; readonly messages: number } | undefined;

  constructor(electionTimeoutMs: number) {
    this.#timeoutNs = electionTimeoutMs * 1e6;
  }

  /** `messages` counts those of the whole test. */
  allows(nowNs: number, messages: number): boolean {
    const last = this.#last ?? { nowNs, messages };
    const earned = (messageBudget.perTimeout * (nowNs - last.nowNs)) / this.#timeoutNs;
    const left = this.#tokens + earned - (messages - last.messages);
    this.#tokens = Math.min(messageBudget.most, Math.max(-messageBudget.perTimeout, left));
    this.#last = { nowNs, messages };
    return left > 0;
  }
}
