/** The nemesis's source of time: timers on a real cluster, the event queue in simulation. */

import { setTimeout as delay } from 'node:timers/promises';

export interface Clock {
  /** Nanoseconds since the start of the run. */
  nowNs(): number;
  /** Resolves when `nowNs` has reached `ns`, or as soon as the signal is aborted. Never rejects. */
  sleepUntil(ns: number, signal: AbortSignal): Promise<void>;
}

/** Sleeps whose ends move when a schedule is amended. Only a simulation has them. */
export interface MovableSleeps {
  /** Reserves a place in the order of simultaneous events, and the fractions up to the next one. */
  place(): number;
  /** As in `Clock`. `dueNs` is called again after each amendment. */
  sleepUntil(dueNs: () => number, signal: AbortSignal, place?: number): Promise<void>;
}

/** Longer timers overflow and fire at once. */
const longestTimerMs = 2 ** 31 - 1;

/** A clock with real timers. `nowNs` must be monotonic. */
export function wallClock(nowNs: () => number): Clock {
  return {
    nowNs,
    async sleepUntil(ns, signal) {
      for (let left = ns - nowNs(); left > 0 && !signal.aborted; left = ns - nowNs()) {
        const ms = Math.min(longestTimerMs, Math.ceil(left / 1e6));
        await delay(ms, undefined, { signal }).catch(() => undefined);
      }
    },
  };
}
