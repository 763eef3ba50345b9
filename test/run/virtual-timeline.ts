/** Virtual time for tests of the interpreter alone. */

import { WakeQueue } from '#src/run/interpreter/wake-queue';
import type { Timeline, Wake } from '#src/system-kind/timeline';

/** Jumps from one timer to the next. Deterministic as long as nothing else is awaited. */
export class VirtualTimeline implements Timeline {
  readonly #queue = new WakeQueue();
  #nowNs = 0;

  nowNs(): number {
    return this.#nowNs;
  }

  at(ns: number, run: () => void): Wake {
    return this.#queue.add(Math.max(ns, this.#nowNs), run);
  }

  soon(run: () => void): void {
    this.#queue.add(this.#nowNs, run);
  }

  /**
   * Advances time until the promise settles, and returns its result. Microtasks drain between
   * timers. Throws on deadlock.
   */
  async runUntil<T>(result: Promise<T>): Promise<T> {
    let settled = false;
    const settle = (): void => {
      settled = true;
    };
    result.then(settle, settle);
    for (;;) {
      await turn();
      if (settled) return result;
      const nextNs = this.#queue.soonestNs;
      if (nextNs === undefined) {
        throw new Error(`nothing is left to happen at ${this.#nowNs} ns of virtual time`);
      }
      this.#nowNs = nextNs;
      this.#queue.takeDue(nextNs)?.();
    }
  }
}

/** One turn of the event loop, after which all promise callbacks have run. */
const turn = (): Promise<void> =>
  new Promise((resolve) => {
    setImmediate(resolve);
  });
