/** Detects a message storm in the step loop. */

import type { Stall } from '../../../system-kind/stall.ts';

/** A token bucket. Correct nodes send a few messages per step, and more to catch up. */
const messageBudget = { most: 100_000, perStep: 200 };

/**
 * Messages multiply if, while the bucket drains, this many steps each exceed the busiest one before
 * by `factor`. A healed link or a new leader causes only a few such steps. The last must also have
 * more messages than replicating every operation again explains.
 */
const explosion = { records: 4, factor: 1.5, messages: 4000, perOperationAndNode: 20 };

export class StormWatch {
  readonly #workBudget: number;
  readonly #replications: () => number;
  /** The last time at which the bucket was full, and the steps since then. */
  #full = { timeNs: 0, messages: 0, steps: 0 };
  /** The steps since then that have exceeded the record before, and the messages of the last. */
  #records = { count: 0, messages: 0 };
  #messages = 0;

  /** `replications` returns the operations so far, times the nodes. */
  constructor(replications: () => number, workBudget = 1) {
    this.#replications = replications;
    this.#workBudget = workBudget;
  }

  /** Counts a step, and returns the storm if there is one. `messages`: those of the whole test. */
  step(untilNs: number, messages: number): Stall | undefined {
    const full = this.#full;
    const sent = messages - full.messages;
    full.steps += 1;
    const excess = sent / this.#workBudget - full.steps * messageBudget.perStep;
    const inStep = messages - this.#messages;
    this.#messages = messages;
    if (excess <= 0) {
      this.#full = { timeNs: untilNs, messages, steps: 0 };
      this.#records = { count: 0, messages: 0 };
      return undefined;
    }
    if (excess <= messageBudget.most && !this.#isExploding(inStep)) return undefined;
    const explanation = `the nodes sent ${sent} messages within ${Math.round((untilNs - full.timeNs) / 1e6)} ms`;
    return { rule: 'traffic-is-bounded', explanation, fromNs: full.timeNs, untilNs };
  }

  #isExploding(inStep: number): boolean {
    if (inStep < explosion.factor * this.#records.messages) return false;
    this.#records = { count: this.#records.count + 1, messages: inStep };
    if (this.#records.count <= explosion.records) return false;
    const explained = explosion.messages + explosion.perOperationAndNode * this.#replications();
    return inStep > this.#workBudget * explained;
  }
}

/**
 * Traffic is runaway if it rises in each of this many windows, by `factor` in their second half,
 * and reaches this many messages. A window lasts `timeouts` election timeouts.
 */
const growth = { windows: 8, timeouts: 2, factor: 1.5, messages: 10_000 };

/**
 * Traffic may also grow while a correct node catches up. For each entry, that can take a round trip
 * back, one forward, and a write.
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

  /** Takes a step without faults, and returns the storm if there is one. */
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
