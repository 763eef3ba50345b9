/**
 * Determines how much virtual time each step of the step loop takes. Long steps need fewer round
 * trips to the program, but delay every message. So a run with a liveness failure (a stall) is
 * repeated with short steps, to see whether the delay caused it.
 */

import type { SimOptions } from '../../../sim/test-options.ts';
import type { SimProgram } from '../../../system-kind/sim-program.ts';
import { shortStepMs } from '../../../system-kind/step-loop.ts';
import { ShortSteps } from './short-steps.ts';

// The next three lengths are in election timeouts.

/**
 * The length of a step before and after the faults. If steps of that length cause a stall,
 * `src/run/loop/confirm-stall.ts` notices it.
 */
const faultFreeStep = 1 / 25;
/**
 * Before the first election timeout, a round trip that has only ticks is made at most this often.
 */
const idleStepAtStart = 0.4;
/**
 * After the first election timeout, a due timer waits at most this long for another input, whatever
 * `tickMs` is.
 */
const idleStep = 1 / 10;

/**
 * While a node waits for a write, the length of a step is multiplied by this. An election takes
 * several writes in turn, and a whole step for each would leave a test with few commits.
 */
const syncStepFactor = 1 / 4;

/** Decides how much virtual time a step of the loop takes. */
export class Pace {
  /** The phase of the test. `starting` lasts until the first election. */
  phase: 'starting' | 'faults' | 'fault-free' = 'starting';
  readonly #timing: SimProgram['timing'];
  readonly #options: SimOptions;
  #shortSteps: ShortSteps | undefined;

  constructor(timing: SimProgram['timing'], options: SimOptions) {
    this.#timing = timing;
    this.#options = options;
  }

  get electionTimeoutMs(): number {
    return this.#timing.electionTimeoutMs;
  }

  get isConfirmingStall(): boolean {
    return this.#shortSteps !== undefined;
  }

  /** The usual length of a step in this phase. */
  get stepMs(): number {
    const drawnMs = this.phase === 'faults' ? this.#options.stepMs : undefined;
    return drawnMs || faultFreeStep * this.#timing.electionTimeoutMs;
  }

  /** Makes the remaining steps short, to see whether a stall persists. */
  confirmStall(): void {
    this.#shortSteps = new ShortSteps(this.#timing.electionTimeoutMs);
  }

  /**
   * Returns whether this step is a short one. `messages` is the test's total number of messages.
   */
  isShort(nowNs: number, messages: number): boolean {
    return this.#shortSteps?.allows(nowNs, messages) === true;
  }

  /** Returns the time until the next step. */
  nextStepMs(isShort: boolean, awaitsSync: boolean): number {
    const ms = this.stepMs * (awaitsSync ? syncStepFactor : 1);
    return isShort ? Math.min(ms, shortStepMs) : ms;
  }

  /**
   * Returns how long a round trip that has only ticks may be postponed after the previous one:
   * usually one tick of the fastest clock. If nodes got several ticks at once, they would time out
   * in the same step and split their votes.
   */
  idleMs(nowNs: number, fastestClockRate: number): number {
    const { heartbeatMs: tickMs, electionTimeoutMs: timeoutMs } = this.#timing;
    if (this.phase === 'starting' && nowNs < timeoutMs * 1e6)
      return Math.max(tickMs, idleStepAtStart * timeoutMs);
    return Math.min(tickMs, idleStep * timeoutMs) / fastestClockRate;
  }
}
