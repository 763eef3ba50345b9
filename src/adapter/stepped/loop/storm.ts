/**
 * Detects a message storm in the step loop: nodes that send so many messages that the test would
 * never end. It is reported as a liveness failure (`Stall`). `workBudget` is the user's factor for
 * all limits.
 */

import type { Stall } from '../../../system-kind/stall.ts';

/**
 * The budget of messages, as a token bucket. Correct nodes send a few messages per step, and more
 * to catch up.
 */
const messageBudget = { most: 100_000, perStep: 200 };

/**
 * The thresholds for messages that multiply. While the bucket drains, more than `peaks` steps must
 * each exceed the previous peak of messages per step by `factor`; a healed link or a new leader
 * causes only a few such steps. The last of them must also have more messages than replicating
 * every operation again would explain.
 */
const explosion = { peaks: 4, factor: 1.5, messages: 4000, perOperationAndNode: 20 };

export class StormWatch {
  readonly #workBudget: number;
  readonly #replications: () => number;
  /** The time and the total of messages when the bucket was last full, and the steps since then. */
  #lastFullBucket = { timeNs: 0, messages: 0, steps: 0 };
  /**
   * How many steps have set a new peak since the bucket was full, and the number of messages at the
   * latest peak.
   */
  #peaks = { count: 0, messages: 0 };
  #messages = 0;

  /** `replications` returns the number of operations so far, multiplied by the number of nodes. */
  constructor(replications: () => number, workBudget = 1) {
    this.#replications = replications;
    this.#workBudget = workBudget;
  }

  /**
   * Counts a step, and returns the storm if there is one. `messages` is the test's total so far.
   */
  step(untilNs: number, messages: number): Stall | undefined {
    const full = this.#lastFullBucket;
    const sent = messages - full.messages;
    full.steps += 1;
    const excess = sent / this.#workBudget - full.steps * messageBudget.perStep;
    const inStep = messages - this.#messages;
    this.#messages = messages;
    if (excess <= 0) {
      this.#lastFullBucket = { timeNs: untilNs, messages, steps: 0 };
      this.#peaks = { count: 0, messages: 0 };
      return undefined;
    }
    if (excess <= messageBudget.most && !this.#isExploding(inStep)) return undefined;
    const explanation = `the nodes sent ${sent} messages within ${Math.round((untilNs - full.timeNs) / 1e6)} ms`;
    return { rule: 'traffic-is-bounded', explanation, fromNs: full.timeNs, untilNs };
  }

  #isExploding(inStep: number): boolean {
    if (inStep < explosion.factor * this.#peaks.messages) return false;
    this.#peaks = { count: this.#peaks.count + 1, messages: inStep };
    if (this.#peaks.count <= explosion.peaks) return false;
    const explained = explosion.messages + explosion.perOperationAndNode * this.#replications();
    return inStep > this.#workBudget * explained;
  }
}

/**
 * Traffic counts as runaway if its rate rises in each of `windows` windows, grows by `factor` in
 * the second half of them, and totals at least `messages`. A window lasts `timeouts` election
 * timeouts.
 */
const growth = { windows: 8, timeouts: 2, factor: 1.5, messages: 10_000 };

/**
 * The steps per operation for which growing traffic is excused, because a correct node may be
 * catching up. Each entry can take one round trip to go back, one to go forward, and a write.
 */
const catchUpStepsPerOperation = 5;

/** The totals of a test at one step. */
export interface TrafficReading {
  readonly timeNs: number;
  readonly messages: number;
}

/**
 * Detects traffic that keeps growing without faults, as when each heartbeat starts an endless chain
 * of retries. That stays within the budget of a step, but its cost is quadratic in time.
 */
export class GrowthWatch {
  readonly #windowNs: number;
  readonly #leastMessages: number;
  /** The ends of the latest windows, each of which had a higher rate than the one before. */
  #rising: (TrafficReading & { readonly rate: number })[] = [];

  constructor(electionTimeoutMs: number, workBudget = 1) {
    this.#windowNs = growth.timeouts * electionTimeoutMs * 1e6;
    this.#leastMessages = growth.messages * workBudget;
  }

  /** Counts a step without faults, and returns the storm if there is one. */
  step(now: TrafficReading, stepMs: number, operations: () => number): Stall | undefined {
    const last = this.#rising.at(-1);
    if (last && now.timeNs < last.timeNs + this.#windowNs) return undefined;
    const rate = last ? (now.messages - last.messages) / (now.timeNs - last.timeNs) : 0;
    if (last && rate <= last.rate) this.#rising = [];
    const windows = this.#rising.push({ ...now, rate }) - 1;
    const [first, middle] = [this.#rising[0], this.#rising[Math.floor(windows / 2)]];
    if (!first || !middle || windows < growth.windows || rate < growth.factor * middle.rate)
      return undefined;
    const [sent, ms] = [now.messages - first.messages, (now.timeNs - first.timeNs) / 1e6];
    if (sent < this.#leastMessages || ms < catchUpStepsPerOperation * stepMs * operations())
      return undefined;
    const explanation = `the nodes sent ${sent} messages within ${Math.round(ms)} ms without faults, at a rate that kept rising`;
    return { rule: 'traffic-is-bounded', explanation, fromNs: first.timeNs, untilNs: now.timeNs };
  }
}
