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
  /** The highest index among the forgotten marks, with the earliest of their messages. */
  #forgotten: Mark | undefined;

  get last(): Mark | undefined {
    return this.#marks.at(-1);
  }

  get index(): number {
    return this.last?.index ?? 0;
  }

  raise(index: number, step: Step): void {
    if (index > this.index) this.#marks.push({ index, step });
  }

  /** Forgets the marks of the messages up to this number, except for the last of them. */
  forgetUntil(number: number): void {
    const old = this.#marks.splice(0, this.#count((mark) => mark.step.number <= number) - 1);
    const [first, last] = [this.#forgotten ?? old[0], old.at(-1)];
    if (first && last) this.#forgotten = { index: last.index, step: first.step };
  }

  /** The first message that reached this index, or an earlier one if that is forgotten. */
  firstReaching(index: number): Step | undefined {
    if (index > this.index) return undefined;
    if (this.#forgotten && index <= this.#forgotten.index) return this.#forgotten.step;
    return this.#marks[this.#count((mark) => mark.index < index)]?.step;
  }

  /** The last mark among the messages up to this number, unless it is forgotten. */
  lastUntil(number: number): Mark | undefined {
    return this.#marks[this.#count((mark) => mark.step.number <= number) - 1];
  }

  #count(isEarly: (mark: Mark) => boolean): number {
    return partitionPoint(this.#marks.length, (i) => isEarly(this.#marks[i] as Mark));
  }
}

/** `FirstAppends` keeps at least this many indexes, and at most twice as many. */
const indexesKept = 256;

/** The first append after each index that one sender has delivered to a node. */
export class FirstAppends {
  /** By previous index. The value is null if there were appends of several terms. */
  readonly #steps = new Map<number, Step | null>();
  /** The lowest indexes are forgotten, since only a rejection at the log's end shows a loss. */
  #forgottenUpTo = -Infinity;

  after(index: number | undefined): Step | undefined {
    return index === undefined ? undefined : (this.#steps.get(index) ?? undefined);
  }

  add(prevIndex: number, step: Step): void {
    const known = this.#steps.get(prevIndex);
    if (known?.ballot === step.ballot || prevIndex <= this.#forgottenUpTo) return;
    this.#steps.set(prevIndex, known === undefined ? step : null);
    if (this.#steps.size < 2 * indexesKept) return;
    for (const index of [...this.#steps.keys()].sort((a, b) => a - b).slice(0, indexesKept)) {
      this.#steps.delete(index);
      this.#forgottenUpTo = index;
    }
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

  /** Forgets the messages up to this number. A rule that would need one of them is more lenient. */
  forgetUntil(number: number): void {
    for (const marks of [this.received, this.acknowledged, this.reported, this.delivered])
      marks.forgetUntil(number);
    for (const [range, { after }] of this.stale) if (after <= number) this.stale.delete(range);
  }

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
