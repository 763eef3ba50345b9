/** Lets a branch continue a running workload with another plan. */

import type { SimTimeline } from '../../../sim/timeline.ts';
import type { Amendments } from '../../../system-kind/stage.ts';
import type { TestSpec } from '../../spec/spec.ts';

interface Sleep {
  readonly dueNs: () => number;
  readonly place: number;
  readonly end: () => void;
  queued?: { readonly ns: number; fire(): void };
}

export class PlanAmendments implements Amendments {
  readonly onDue: () => void;
  readonly #timeline: SimTimeline;
  readonly #originNs: number;
  readonly #listeners: ((amended: TestSpec) => void)[] = [];
  readonly #sleeps = new Set<Sleep>();

  constructor(timeline: SimTimeline, originNs: number, onDue: () => void) {
    this.#timeline = timeline;
    this.#originNs = originNs;
    this.onDue = onDue;
  }

  subscribe(listener: (amended: TestSpec) => void): void {
    this.#listeners.push(listener);
  }

  /** Both tests must have had the same execution until now. */
  amend(amended: TestSpec): void {
    for (const listener of this.#listeners) listener(amended);
    for (const sleep of this.#sleeps) this.#queue(sleep);
  }

  place(): number {
    return this.#timeline.place();
  }

  sleepUntil(dueNs: () => number, signal: AbortSignal, place = this.place()): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        signal.removeEventListener('abort', end);
        this.#sleeps.delete(sleep);
        this.#timeline.touch();
        resolve();
      };
      const sleep: Sleep = { dueNs, place, end };
      if (signal.aborted) return end();
      signal.addEventListener('abort', end);
      this.#sleeps.add(sleep);
      this.#queue(sleep);
    });
  }

  #queue(sleep: Sleep): void {
    const ns = this.#originNs + Math.ceil(sleep.dueNs());
    if (ns === sleep.queued?.ns) return;
    if (ns <= this.#timeline.nowNs()) return sleep.end();
    const fire = (): void => {
      if (sleep.queued?.fire === fire && this.#sleeps.has(sleep)) sleep.end();
    };
    sleep.queued = { ns, fire };
    this.#timeline.pushAt(ns, sleep.queued, sleep.place);
  }
}
