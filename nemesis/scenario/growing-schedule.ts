/** A running schedule to which entries are added, and whose faults are healed on request. */

import type { Clock, MovableSleeps } from '../schedule/clock.ts';
import {
  amendablePlayer,
  type FaultEvent,
  type FaultRecord,
  type PlayOptions,
} from '../schedule/player.ts';
import type { PlannedFault } from '../schedule/validate.ts';
import { untilHealedMs } from './file.ts';

/** Returns sleeps whose ends are read again at each `move`. */
function movableSleeps(clock: Clock): MovableSleeps & { move(): void } {
  let moved = new AbortController();
  return {
    place: () => 0,
    async sleepUntil(dueNs, signal) {
      while (!signal.aborted && clock.nowNs() < Math.ceil(dueNs()))
        await clock.sleepUntil(Math.ceil(dueNs()), AbortSignal.any([signal, moved.signal]));
    },
    move() {
      const earlier = moved;
      moved = new AbortController();
      earlier.abort('the schedule has changed');
    },
  };
}

export class GrowingSchedule {
  readonly #clock: Clock;
  readonly #sleeps: ReturnType<typeof movableSleeps>;
  readonly #play: ReturnType<typeof amendablePlayer>;
  readonly #injected = new Map<number, (event: FaultEvent) => void>();
  #schedule: readonly PlannedFault[] = [];
  #records: Promise<readonly FaultRecord[]> = Promise.resolve([]);

  constructor(options: PlayOptions) {
    this.#clock = options.clock;
    this.#sleeps = movableSleeps(options.clock);
    const report = (event: FaultEvent): void => {
      options.report(event);
      if (event.value.outcome !== undefined) this.#injected.get(event.value.index)?.(event);
    };
    this.#play = amendablePlayer({ ...options, schedule: [], report }, this.#sleeps);
  }

  get length(): number {
    return this.#schedule.length;
  }

  /** It resolves when every fault has been healed. */
  get records(): Promise<readonly FaultRecord[]> {
    return this.#records;
  }

  /**
   * Adds entries whose times count from now. Resolves when each has been injected or skipped, or
   * the run has ended, to the reason why one of them is not in effect.
   */
  async add(entries: readonly PlannedFault[]): Promise<string | undefined> {
    const nowMs = this.#clock.nowNs() / 1e6;
    const injected = entries.map(
      (_, i) => new Promise<FaultEvent>((resolve) => this.#injected.set(this.length + i, resolve)),
    );
    const due = entries.map((one) => ({
      ...one,
      entry: { ...one.entry, at: nowMs + one.entry.at },
    }));
    this.#amend([...this.#schedule, ...due]);
    const events = await Promise.race([Promise.all(injected), this.#records.then(() => [])]);
    for (const { value } of events) {
      if (value.outcome?.kind === 'failed') return value.outcome.error;
      if (value.outcome !== undefined && 'reason' in value.outcome) return value.outcome.reason;
    }
    return undefined;
  }

  /**
   * Begins to heal the entries without an end of their own, from index `from` on, and before `to`.
   */
  heal(from: number, to = this.length): void {
    this.#amend(
      this.#schedule.map((one, i) =>
        i >= from && i < to && one.entry.for >= untilHealedMs
          ? { ...one, entry: { ...one.entry, for: 1e-6 } }
          : one,
      ),
    );
  }

  #amend(schedule: readonly PlannedFault[]): void {
    this.#schedule = schedule;
    this.#records = this.#play(schedule);
    // A later amendment returns the same rejection to the caller.
    this.#records.catch(() => undefined);
    this.#sleeps.move();
  }
}
