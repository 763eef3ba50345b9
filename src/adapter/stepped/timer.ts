/** Decides when a node or an own client gets its `tick` and `wake` inputs, in every scheduler. */

import type { Input } from './contract.ts';

/**
 * After a pause or a clock jump, a node gets the ticks that it missed, up to this many election
 * timeouts' worth.
 */
const missedTimeoutsMax = 2;

export interface Timing {
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
}

/** When the next tick and the next `wake` are due. */
export type Deadlines = Pick<NodeTimer, 'nextTickMs' | 'wakeAtMs'>;

export class NodeTimer {
  nextTickMs = 0;
  /** When the node wants its `wake` input, on its clock. */
  wakeAtMs = Infinity;
  readonly #node: string;
  readonly #tickMs: number;
  readonly #ticksMax: number;

  constructor(node: string, { tickMs, electionTimeoutMs }: Timing) {
    this.#node = node;
    this.#tickMs = tickMs;
    this.#ticksMax = Math.ceil((missedTimeoutsMax * electionTimeoutMs) / tickMs);
  }

  /** When the next input of either kind is due. */
  get dueMs(): number {
    return Math.min(this.nextTickMs, this.wakeAtMs);
  }

  /** Replaces the pending `wake`. It is rounded up, because a node's clock shows whole numbers. */
  set(atMs: number): void {
    this.wakeAtMs = Math.ceil(atMs);
  }

  /**
   * Submits the due ticks, and then the `wake` if it is due. `now` is the node's clock, and
   * `tickTimeMs` is the current time on the same scale as `nextTickMs`.
   */
  fire(now: number, tickTimeMs: number, inputs: { submit(input: Input): void }): void {
    const node = this.#node;
    // The number of due ticks is negative after the clock was set back.
    const due = Math.floor((tickTimeMs - this.nextTickMs) / this.#tickMs) + 1;
    this.nextTickMs += due * this.#tickMs;
    for (let left = Math.min(due, this.#ticksMax); left > 0; left -= 1)
      inputs.submit({ type: 'tick', node, now });
    if (now < this.wakeAtMs) return;
    this.wakeAtMs = Infinity;
    inputs.submit({ type: 'wake', node, now });
  }
}
