/** The clocks of simulated stepped nodes. */

import type { SimOptions } from '../../sim/test-options.ts';

/** A day, so that no fault sets a clock below zero. */
export const commonStartMs = 86_400_000;

/** A node gets the ticks that it missed in a pause or a clock jump, for this many timeouts. */
export const missedTimeoutsMax = 2;

export interface ClockSetup {
  /** The reading of every clock at time 0. If undefined, each node draws its own. */
  readonly startMs: number | undefined;
  /** Whether a node may ask for a `wake` input. */
  readonly hasTimers: boolean;
}

/** `bootClocks` serves the repros of older releases, whose nodes had no common start or timers. */
export const clockSetupOf = ({ bootClocks }: SimOptions): ClockSetup =>
  bootClocks
    ? { startMs: undefined, hasTimers: false }
    : { startMs: commonStartMs, hasTimers: true };
