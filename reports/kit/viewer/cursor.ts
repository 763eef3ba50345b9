/** The instant that every part of a failure's page shows. */

import type { RunEvent } from '../../run/types.ts';

export class Cursor {
  timeMs: number;
  /** The selected event, which begins or ends at that time. */
  event: RunEvent | undefined;
  readonly #listeners: ((mover: unknown) => void)[] = [];

  constructor(timeMs: number) {
    this.timeMs = timeMs;
  }

  /** `mover` is the part that already shows the new position, and must not scroll. */
  move(timeMs: number, event?: RunEvent, mover?: unknown): void {
    [this.timeMs, this.event] = [timeMs, event];
    for (const listener of this.#listeners) listener(mover);
  }

  onMove(listener: (mover: unknown) => void): void {
    this.#listeners.push(listener);
  }
}
