/**
 * The tick timer of a simulated process. It fires on a grid of `tickMs` by the node's clock, but
 * skips ticks that would change nothing.
 *
 *     grid    |      |      |      |      |      |    when a real process would tick
 *     fires   |                           |           the first grid point after a deadline
 *
 * Every input calls `stepped`, which reschedules the timer if the replica's deadline has moved
 * earlier. The remaining ticks therefore occur exactly when they would without skipping.
 */

import type { NodeClock } from '../../sim/clock.ts';
import { Call } from '../../sim/queue.ts';
import type { SimTimeline } from '../../sim/timeline.ts';
import { tickMs } from '../node/limits.ts';

export interface TickerParts {
  readonly timeline: SimTimeline;
  readonly clock: NodeClock;
  readonly tick: () => void;
  /** Until this reading of the node's clock a tick changes nothing. */
  readonly quietUntilMs: () => number;
}

/**
 * The rounding tolerance, as a fraction of a step. An extra tick is harmless, but a late one is
 * not.
 */
const slack = 1e-6;

export class Ticker {
  readonly #parts: TickerParts;
  /** A point of the grid; the next ones follow from it at the clock's present rate. */
  #gridNs = 0;
  /** When the timer fires next. Other queued events are stale. */
  #atNs = Number.POSITIVE_INFINITY;
  /** The deadline for which it was scheduled. */
  #quietMs = Number.POSITIVE_INFINITY;
  #stopped = false;
  readonly #timer = new Call(() => this.#onTimer());

  constructor(parts: TickerParts) {
    this.#parts = parts;
  }

  /** Ticks now, and starts the grid here. */
  start(): void {
    this.#gridNs = this.#parts.timeline.nowNs();
    this.#atNs = this.#gridNs;
    this.#onTimer();
  }

  stop(): void {
    this.#stopped = true;
  }

  #onTimer(): void {
    const { timeline, tick } = this.#parts;
    const nowNs = timeline.nowNs();
    if (this.#stopped || nowNs !== this.#atNs) return;
    this.#gridNs = nowNs;
    this.#cancel();
    tick();
    this.stepped();
  }

  /** Reschedules the timer after a step of the replica. */
  stepped(): void {
    const quietMs = this.#parts.quietUntilMs();
    if (quietMs >= this.#quietMs || this.#stopped) return;
    this.#quietMs = quietMs;
    const ns = this.#firstAfter(quietMs);
    if (ns >= this.#atNs) return;
    this.#atNs = ns;
    this.#parts.timeline.push(ns, this.#timer);
  }

  /**
   * Applies a clock change. The current tick interval keeps its end, and later ones use the new
   * rate.
   */
  whileSetting(set: () => void): void {
    const nowNs = this.#parts.timeline.nowNs();
    if (this.#gridNs <= nowNs) this.#gridNs = this.#nextGridNs(nowNs);
    set();
    this.#cancel();
    this.stepped();
  }

  #cancel(): void {
    this.#atNs = Number.POSITIVE_INFINITY;
    this.#quietMs = Number.POSITIVE_INFINITY;
  }

  #stepNs(): number {
    return Math.round((tickMs * 1e6) / this.#parts.clock.rate);
  }

  #nextGridNs(nowNs: number): number {
    if (this.#gridNs > nowNs) return this.#gridNs;
    const stepNs = this.#stepNs();
    return this.#gridNs + (Math.floor((nowNs - this.#gridNs) / stepNs) + 1) * stepNs;
  }

  /** The first future grid point at which the node's clock reaches `quietMs`, erring early. */
  #firstAfter(quietMs: number): number {
    const { timeline, clock } = this.#parts;
    const nextNs = this.#nextGridNs(timeline.nowNs());
    const remainingMs = quietMs - clock.nowMs(nextNs);
    if (!(remainingMs > 0)) return nextNs;
    const stepNs = this.#stepNs();
    return nextNs + Math.ceil((remainingMs * 1e6) / clock.rate / stepNs - slack) * stepNs;
  }
}
