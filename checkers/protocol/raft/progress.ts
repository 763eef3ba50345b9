/** What one follower has received from one leader, and what it has acknowledged to it. */

import { partitionPoint } from '#packages/core/search';
import type { Arrival } from '../rule.ts';
import type { Step } from '../step.ts';
import type { Uncertainty } from '../uncertainty.ts';

export interface Mark {
  readonly index: number;
  readonly step: Step;
}

/** The messages that raised an index. */
export class HighWater {
  readonly #marks: Mark[] = [];

  get last(): Mark | undefined {
    return this.#marks.at(-1);
  }

  get index(): number {
    return this.last?.index ?? 0;
  }

  raise(index: number, step: Step): void {
    if (index > this.index) this.#marks.push({ index, step });
  }

  firstReaching(index: number): Step | undefined {
    if (index > this.index) return undefined;
    return this.#marks[this.#count((mark) => mark.index < index)]?.step;
  }

  /** The last one among the messages up to this number. */
  lastUntil(number: number): Mark | undefined {
    return this.#marks[this.#count((mark) => mark.step.number <= number) - 1];
  }

  #count(isEarly: (mark: Mark) => boolean): number {
    return partitionPoint(this.#marks.length, (i) => isEarly(this.#marks[i] as Mark));
  }
}

export class Progress {
  /** The highest number among the appends and snapshots that have arrived. */
  newest = 0;
  /** The last append with a previous index that has arrived. */
  latest: Step | undefined;
  /**
   * By range of indexes: the last append or snapshot that arrived after one that reached further.
   */
  readonly stale = new Map<string, Arrival>();
  /** The appends and snapshots that it may have accepted. */
  readonly received = new HighWater();
  /** The highest index that more than one of those appends has carried. */
  repeated = 0;
  /** At least this much was acknowledged. */
  readonly acknowledged = new HighWater();
  /** At most this much was acknowledged. */
  readonly reported = new HighWater();
  /** The part of `reported` that has reached the leader. */
  readonly delivered = new HighWater();

  /** Whether the leader may know that the follower has this index. */
  mayMatch(index: number, uncertainty: Uncertainty): boolean {
    if (this.delivered.index >= index) return true;
    if (!uncertainty.isAssuming) return false;
    const request = this.received.firstReaching(index);
    if (request && uncertainty.mayHaveHeard(request.from, request.arrivedAfter, request.to))
      return true;
    const response = this.reported.firstReaching(index);
    return (
      response !== undefined &&
      uncertainty.mayHaveHeard(response.to, response.number, response.from)
    );
  }
}
