/** The timers of a node's processes under a drift: wakes those of Go, and collects the evidence. */

import type { TimerReading } from '#nemesis/world/meters';
import { GoTimers } from '#packages/process-clock/go-timers';
import { isGo } from '#packages/process-clock/preload';
import { timedWaitsOf } from '#packages/process-clock/timed-waits';
import { descendantsOf } from '#packages/process-clock/tree';

/**
 * Under a fast clock, a Go timer is about 10 ms of that clock late at most. Under a slow one, the
 * runtime wakes up early by itself, and the wake-ups are only evidence.
 */
const wakeEveryMs = (rate: number): number => (rate > 1 ? Math.max(1, 10 / rate) : 50);

/** Returns undefined for a process that is exiting or in the middle of an exec. */
function ifRunning<T>(inspect: () => T): T | undefined {
  try {
    return inspect();
  } catch {
    return undefined;
  }
}

export class ProcessTimers {
  /** The latest count of each process, which outlives it. */
  readonly #drifted = new Map<number, number>();
  #goWakeUps = 0;
  #waking: NodeJS.Timeout | undefined;

  /** Call it whenever the rate or the processes have changed. */
  follow(leader: number | undefined, rate: number): void {
    this.stop();
    if (leader === undefined || rate === 1) return;
    const runtimes = descendantsOf(leader)
      .filter((pid) => ifRunning(() => isGo(pid)))
      .map((pid) => new GoTimers(pid));
    if (runtimes.length === 0) return;
    const wake = () => {
      this.#goWakeUps += runtimes.filter((runtime) => runtime.wake()).length;
    };
    this.#waking = setInterval(wake, wakeEveryMs(rate)).unref();
    wake();
  }

  stop(): void {
    clearInterval(this.#waking);
  }

  read(leader: number | undefined): TimerReading {
    const reasons = (leader === undefined ? [] : descendantsOf(leader)).map((pid) => {
      const waits = ifRunning(() => (isGo(pid) ? undefined : timedWaitsOf(pid)));
      if (waits !== undefined) this.#drifted.set(pid, waits.drifted);
      return waits?.whyTrueTime;
    });
    const driftedWaits = this.#drifted.values().reduce((sum, one) => sum + one, this.#goWakeUps);
    return { driftedWaits, whyTrueTime: reasons.find(Boolean) };
  }
}
