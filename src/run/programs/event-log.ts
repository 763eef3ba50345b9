/** The event log of a simulated program, from the run that records it to those who read it. */

import type { LoggedEvent } from '#reports/trace/event-log';
import type { OnEvent } from '../../sim/runtime/kernel/event-logger.ts';
import {
  batchesOf,
  chunkLength,
  type Spooled,
  SpooledList,
} from '../../sim/runtime/spooled-list.ts';

/** A long run keeps at least this many of its latest events, and at most twice as many. */
const eventsKept = 250_000;

export interface SpooledEvents extends Spooled<LoggedEvent> {
  /** The number of earlier events that the log has dropped. */
  readonly dropped: number;
  /**
   * The latencies of messages that were delivered after they had left the memory, by event number.
   */
  readonly lateDeliveries: ReadonlyMap<number, number>;
  /** Time 0 of the history on the clock of the events. */
  readonly originNs: number;
}

/** A run has its events as a list, unless its job has a `spool`. */
interface RunEvents {
  readonly events: readonly LoggedEvent[];
  readonly spooledEvents?: SpooledEvents;
}

/** Yields a run's events on the clock of the history, a few thousand at a time. */
export function* eventBatches(run: Partial<RunEvents>): Generator<readonly LoggedEvent[]> {
  const { events, spooledEvents: spooled } = run;
  if (spooled === undefined) return yield* events ? [events] : [];
  let number = spooled.dropped;
  for (const batch of batchesOf(spooled)) {
    yield batch.map((event) => {
      const latencyNs = spooled.lateDeliveries.get(number++);
      const timeNs = event.timeNs - spooled.originNs;
      return latencyNs === undefined ? { ...event, timeNs } : { ...event, timeNs, latencyNs };
    });
  }
}

/** A bounded buffer of a run's latest events. */
export class LatestEvents {
  readonly #list: SpooledList<LoggedEvent>;
  readonly #isSpooled: boolean;
  readonly #lateDeliveries = new Map<number, number>();
  #dropped = 0;

  constructor(spool?: string) {
    this.#list = new SpooledList(spool);
    this.#isSpooled = spool !== undefined;
  }

  readonly add: OnEvent = (event) => {
    const list = this.#list;
    const number = this.#dropped + list.length;
    list.push(event);
    if (list.length === 2 * eventsKept) {
      list.drop(eventsKept);
      this.#dropped += eventsKept;
    }
    return (latencyNs) => {
      if (number >= this.#dropped + list.chunks.length * chunkLength) event.latencyNs = latencyNs;
      else this.#lateDeliveries.set(number, latencyNs);
    };
  };

  result(originNs: number): RunEvents {
    const { chunks, latest } = this.#list;
    const [dropped, lateDeliveries] = [this.#dropped, this.#lateDeliveries];
    const spooledEvents = { chunks, latest, dropped, lateDeliveries, originNs };
    if (this.#isSpooled) return { events: [], spooledEvents };
    return { events: [...eventBatches({ spooledEvents })].flat() };
  }
}
