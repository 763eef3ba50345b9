/**
 * An exact place in an execution, which another run can find without counting instructions. It is
 * a moment and the stops since. Each stop was the first arrival of its thread at its address after
 * the previous one, so one breakpoint at a time leads there again.
 */

import type { Stop } from './stops.ts';

export interface Position {
  readonly moment: number;
  /** Of the moment, or earlier. */
  readonly timeNs: number;
  /** All positions of a moment share this list, which keeps growing. */
  readonly stops: Stop[];
  /** How many of those lead here. */
  readonly count: number;
}

export const atMoment = (moment: number, timeNs: number): Position => ({
  moment,
  timeNs,
  stops: [],
  count: 0,
});

/** `latest` must be the last position of its moment so far. */
export const afterStop = (latest: Position, stop: Stop): Position => ({
  ...latest,
  count: latest.stops.push(stop),
});

/** Undefined at the moment itself. */
export const stopAt = ({ stops, count }: Position): Stop | undefined => stops[count - 1];

/** Recognizes a position in another run. */
export class Route {
  readonly #moment: number;
  /** The next one is last. */
  readonly #stops: Stop[];

  constructor({ moment, stops, count }: Position) {
    this.#moment = moment;
    this.#stops = stops.slice(0, count).reverse();
  }

  /** The address that needs a breakpoint when the run continues from here. */
  waypoint({ moment }: Position): number | undefined {
    return moment === this.#moment ? this.#stops.at(-1)?.pc : undefined;
  }

  /** Call it at each moment and stop. Returns whether that is the goal, or beyond it. */
  arrives(position: Position): boolean {
    if (position.moment !== this.#moment) return position.moment > this.#moment;
    const [next, stop] = [this.#stops.at(-1), stopAt(position)];
    if (next?.tid === stop?.tid && next?.pc === stop?.pc) this.#stops.pop();
    return this.#stops.length === 0;
  }
}
