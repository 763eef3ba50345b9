/** A budget of work for many checks. Unlike a time limit, it ends alike under any load. */

import { check, type Model } from 'porcupine-ts';
import type { AnyInterval } from './by-call.ts';

/** Starting a check costs about as much as this many steps, and one more for each operation. */
const stepsPerCheck = 20;

export class StepBudget {
  #left: number;
  readonly #whole: StepBudget | undefined;

  constructor(steps = Infinity, whole?: StepBudget) {
    this.#left = steps;
    this.#whole = whole;
  }

  get isSpent(): boolean {
    return this.#left <= 0;
  }

  /**
   * Returns a budget with a fraction of the steps that are left. What it spends counts here too.
   */
  share(fraction: number): StepBudget {
    return new StepBudget(this.#left * fraction, this);
  }

  /** Checks the operations of one partition, and spends the steps that this took. */
  check(model: Model<unknown, unknown, unknown>, all: readonly AnyInterval[], timeLimitMs: number) {
    const result = check(model, all, { timeLimitMs });
    this.#spend(stepsPerCheck + all.length + result.steps);
    return result;
  }

  #spend(steps: number): void {
    this.#left -= steps;
    if (this.#whole) this.#whole.#spend(steps);
  }
}
