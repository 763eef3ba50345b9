/** Detects a message storm in the step loop. */

import type { Stall } from '../../../system-kind/stall.ts';

/** A token bucket. Correct nodes send a few messages per step, and more to catch up. */
const messageBudget = { most: 100_000, perStep: 200 };

export class StormWatch {
  readonly #workBudget: number;
  /** The last time at which the bucket was full, and the steps since then. */
  #full = { timeNs: 0, messages: 0, steps: 0 };

  constructor(workBudget = 1) {
    this.#workBudget = workBudget;
  }

  /** Counts a step, and returns the storm if there is one. `messages`: those of the whole test. */
  step(untilNs: number, messages: number): Stall | undefined {
    const full = this.#full;
    const sent = messages - full.messages;
    full.steps += 1;
    const excess = sent / this.#workBudget - full.steps * messageBudget.perStep;
    if (excess <= 0) this.#full = { timeNs: untilNs, messages, steps: 0 };
    if (excess <= messageBudget.most) return undefined;
    const explanation = `the nodes sent ${sent} messages within ${Math.round((untilNs - full.timeNs) / 1e6)} ms`;
    return { rule: 'traffic-is-bounded', explanation, fromNs: full.timeNs, untilNs };
  }
}
