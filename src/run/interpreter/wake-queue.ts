/** The queue of a timeline's pending wake-ups. */

import type { Wake } from '../../system-kind/timeline.ts';

interface Entry {
  readonly atNs: number;
  readonly order: number;
  readonly run: () => void;
}

/** The pending wake-ups of a timeline, ordered by time, and for equal times by insertion. */
export class WakeQueue {
  /** The earliest last. */
  readonly #entries: Entry[] = [];
  #order = 0;

  get soonestNs(): number | undefined {
    return this.#entries.at(-1)?.atNs;
  }

  add(atNs: number, run: () => void): Wake {
    const entry = { atNs, order: this.#order, run };
    this.#order += 1;
    this.#entries.splice(this.#place(entry), 0, entry);
    return { cancel: () => this.#remove(entry) };
  }

  /** Removes and returns the earliest wake-up if it is due. */
  takeDue(nowNs: number): (() => void) | undefined {
    const soonest = this.#entries.at(-1);
    if (soonest === undefined || soonest.atNs > nowNs) return undefined;
    this.#entries.pop();
    return soonest.run;
  }

  #remove(entry: Entry): void {
    const place = this.#place(entry);
    if (this.#entries[place] === entry) this.#entries.splice(place, 1);
  }

  /** The index at which an entry is, or belongs. */
  #place({ atNs, order }: Entry): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = this.#entries[middle] as Entry;
      if (other.atNs > atNs || (other.atNs === atNs && other.order > order)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
