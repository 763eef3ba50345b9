/** The length of the loop's steps, in each phase of a test. */

import type { SimOptions } from '../../../sim/test-options.ts';
import type { SimProgram } from '../../../system-kind/sim-program.ts';
import { shortStepMs } from '../../../system-kind/step-loop.ts';
import { clockSetupOf } from '../clock.ts';
import { ShortSteps } from './short-steps.ts';

// In election timeouts.

/** A step before and after the faults. If that stalls a node, `confirm-stall.ts` notices it. */
const faultFreeStep = 1 / 25;
/** Before the first election timeout, ticks alone get a round trip only this often. */
const idleStepAtStart = 0.4;
/** Later, a timer that is due waits at most this long for another input, whatever `tickMs` is. */
const idleStep = 1 / 10;

/**
 * While a node waits for a write, steps are this much shorter. An election takes several writes in
 * turn, and a whole step for each would leave a test few commits.
 */
const syncStepFactor = 1 / 4;

/** Decides how much virtual time a step of the loop takes. */
export class Pace {
  /** `starting` lasts until the first election. */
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

  /** Whether this step is a short one. `messages` counts those of the whole test. */
  isShort(nowNs: number, messages: number): boolean {
    return this.#shortSteps?.allows(nowNs, messages) === true;
  }

  /** The time until the next step. */
  nextStepMs(isShort: boolean, awaitsSync: boolean): number {
    const ms = this.stepMs * (awaitsSync ? syncStepFactor : 1);
    return isShort ? Math.min(ms, shortStepMs) : ms;
  }

  /**
   * How long after a round trip ticks may wait for another input: one tick of the fastest clock.
   * With several ticks at once, nodes would time out in the same step and split their votes.
   */
  idleMs(nowNs: number, fastestClockRate: number): number {
    const { heartbeatMs: tickMs, electionTimeoutMs: t } = this.#timing;
    if (this.phase === 'starting' && nowNs < t * 1e6) return Math.max(tickMs, idleStepAtStart * t);
    const { hasTimers } = clockSetupOf(this.#options);
    return (hasTimers ? Math.min(tickMs, idleStep * t) : tickMs) / fastestClockRate;
  }
}
