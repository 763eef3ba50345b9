/** Cancellation of a check in workers. */

import type { UnknownReason } from '../result.ts';

/** A one-shot signal that keeps the first reason. */
export class Stop {
  readonly happened: Promise<void>;
  #reason: UnknownReason | undefined;
  #resolve: () => void = () => {};

  constructor() {
    this.happened = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  get reason(): UnknownReason | undefined {
    return this.#reason;
  }

  because(reason: UnknownReason): void {
    this.#reason ??= reason;
    this.#resolve();
  }
}
