/** A simulated node's clock. It survives the node's restarts. */

import { slowestRate } from '#nemesis/world/clock-rate';
import type { ClockReading } from '#nemesis/world/world';
import { unit } from './mix.ts';

/**
 * A random uptime of up to a day, so that code cannot compare the monotonic clocks of two nodes.
 */
export const uptimeMsOf = (key: number): number => Math.floor(unit(key) * 86_400_000);

export class NodeClock {
  /** The reading in ms at the true time `#sinceNs`. */
  #baseMs: number;
  #sinceNs = 0;
  #rate = 1;
  /** The reading at time 0, against which the offset due to faults is measured. */
  readonly #startMs: number;

  constructor(startMs: number) {
    this.#startMs = startMs;
    this.#baseMs = startMs;
  }

  get rate(): number {
    return this.#rate;
  }

  nowMs(trueNs: number): number {
    return this.#baseMs + ((trueNs - this.#sinceNs) / 1e6) * this.#rate;
  }

  jump(trueNs: number, offsetMs: number): void {
    this.#rebase(trueNs);
    this.#baseMs += offsetMs;
  }

  /** Throws RangeError for a rate outside the supported range. */
  setRate(trueNs: number, rate: number): void {
    if (!(rate >= slowestRate && rate <= 1 / slowestRate)) {
      throw new RangeError(
        `a clock cannot run at ${rate} times the right rate; allowed: ${slowestRate} to ${1 / slowestRate}`,
      );
    }
    this.#rebase(trueNs);
    this.#rate = rate;
  }

  read(trueNs: number): ClockReading {
    return { offsetMs: this.nowMs(trueNs) - this.#startMs - trueNs / 1e6, rate: this.#rate };
  }

  #rebase(trueNs: number): void {
    this.#baseMs = this.nowMs(trueNs);
    this.#sinceNs = trueNs;
  }
}
