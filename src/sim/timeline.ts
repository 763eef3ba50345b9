/**
 * Virtual time. It stands still while an event runs, and then jumps to the next event. Everything
 * in a simulated run waits in this one queue: messages, disks, ticks, the interpreter's wake-ups
 * and sleeping faults.
 *
 *     pop an event -> run it -> (did it settle a promise? then drain the microtasks) -> pop the next
 *
 * Microtasks are drained only after an event that touched a promise (a sleep ended, a client got
 * its response), so most events cost only a call. Promise callbacks run in the order in which they
 * became ready, so they are deterministic too.
 */

import { Call, type Due, EventQueue } from './queue.ts';

/** How the simulation yields to the host's event loop. */
export interface Turns {
  /** Runs the function once the microtask queue is empty. */
  afterPromises(run: () => void): void;
  /** Runs the function after the host has handled signals, I/O or rendering. */
  next(run: () => void): void;
}

/**
 * After this many events, or microtask pauses, the simulation yields to the event loop. This bounds
 * the delay of Ctrl-C.
 */
const eventsPerTurn = 20_000;
const pausesPerTurn = 500;

/**
 * A deadline that is often postponed and rarely reached, such as the timeout of consecutive
 * requests. It stays in the queue once, however often it is set. Its callback is assumed to settle
 * promises, unless it returns false.
 */
export class Deadline {
  readonly #timeline: SimTimeline;
  readonly #reached: () => unknown;
  #ns = Number.POSITIVE_INFINITY;
  /** Its order among simultaneous events, reserved when it was set. */
  #place = 0;
  #queuedNs = Number.POSITIVE_INFINITY;
  readonly #wake = new Call(() => this.#onWake());

  constructor(timeline: SimTimeline, reached: () => unknown) {
    this.#timeline = timeline;
    this.#reached = reached;
  }

  /** Replaces the previous deadline. */
  set(ns: number): void {
    // Whole nanoseconds: they end up in histories.
    this.#ns = Math.max(Math.ceil(ns), this.#timeline.nowNs());
    this.#place = this.#timeline.place();
    if (this.#ns < this.#queuedNs) this.#queue();
  }

  clear(): void {
    this.#ns = Number.POSITIVE_INFINITY;
  }

  #onWake(): void {
    const nowNs = this.#timeline.nowNs();
    // It was moved to an earlier time, which has already fired.
    if (nowNs !== this.#queuedNs) return;
    this.#queuedNs = Number.POSITIVE_INFINITY;
    if (this.#ns > nowNs) {
      if (this.#ns !== Number.POSITIVE_INFINITY) this.#queue();
      return;
    }
    this.#ns = Number.POSITIVE_INFINITY;
    if (this.#reached() !== false) this.#timeline.touch();
  }

  #queue(): void {
    this.#queuedNs = this.#ns;
    this.#timeline.pushAt(this.#ns, this.#wake, this.#place);
  }
}

/**
 * A callback on this promise runs after those of all promises that settled earlier. Cheaper than
 * `queueMicrotask`.
 */
const resolved = Promise.resolve();

class Wake implements Due {
  readonly #timeline: SimTimeline;
  #run: (() => unknown) | undefined;

  constructor(timeline: SimTimeline, run: () => unknown) {
    this.#timeline = timeline;
    this.#run = run;
  }

  fire(): void {
    const run = this.#run;
    if (run === undefined) return;
    this.#run = undefined;
    if (run() !== false) this.#timeline.touch();
  }

  cancel(): void {
    this.#run = undefined;
  }
}

/** `reached` is called once, soon after `count` events have occurred within `withinNs`. */
export interface EventLimit {
  readonly count: number;
  readonly withinNs: number;
  readonly reached: () => void;
}

/**
 * The timeline of the interpreter and the clock of the schedule's player, over one queue of events.
 */
export class SimTimeline {
  /**
   * Mixed into every later random decision. Changing it yields a different execution from this
   * point on.
   */
  course = 0;
  readonly #queue = new EventQueue();
  readonly #turns: Turns;
  #nowNs = 0;
  #touched = false;
  #awaited: Promise<unknown> | undefined;
  #events = 0;
  #limit: EventLimit | undefined;
  /** The end of the current counting window, and the event count at its start. */
  #windowNs = 0;
  #eventsBefore = 0;
  /** The event count at the end of the last window with few events. */
  #eventsWhenQuiet = 0;

  constructor(turns: Turns) {
    this.#turns = turns;
  }

  nowNs(): number {
    return this.#nowNs;
  }

  /** Sets the time, for a caller that has a clock of its own. No event may be waiting. */
  jumpTo(ns: number): void {
    this.#nowNs = ns;
  }

  /** Events so far. */
  get events(): number {
    return this.#events;
  }

  /** Detects message storms: nodes that reply to every reply would never let a run end. */
  limitEvents(limit: EventLimit): void {
    this.#limit = limit;
  }

  /**
   * Schedules `due` at `ns`, or now if that is past; never synchronously. For events that settle no
   * promises.
   */
  push(ns: number, due: Due): void {
    // biome-ignore lint/complexity/useMathMinMax: `Math.max` would put a NaN into the queue
    this.#queue.push(ns > this.#nowNs ? ns : this.#nowNs, due);
  }

  /** As `EventQueue.place`. */
  place(): number {
    return this.#queue.place();
  }

  /**
   * Schedules `due` at `ns`, which must not be past, with a reserved order among simultaneous
   * events.
   */
  pushAt(ns: number, due: Due, place: number): void {
    this.#queue.push(ns, due, place);
  }

  /** Runs the function once at `ns`. It is assumed to settle promises, unless it returns false. */
  at(ns: number, run: () => unknown): Wake {
    // Whole nanoseconds: they end up in histories.
    const wake = new Wake(this, run);
    this.push(Math.ceil(ns), wake);
    return wake;
  }

  /** Like `at`, after all events that are due now. */
  soon(run: () => unknown): void {
    this.push(this.#nowNs, new Wake(this, run));
  }

  /** An event settled a promise: its callbacks run before the next event. */
  touch(): void {
    this.#touched = true;
  }

  /**
   * From an event: time stands still until this real I/O has ended. If it fails, so does `until`.
   */
  waitFor(work: Promise<unknown>): void {
    this.#awaited = work;
    this.#touched = true;
  }

  /** As in `Clock`: resolves at `ns`, or when the signal is aborted. */
  sleepUntil(ns: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted || ns <= this.#nowNs) {
      this.touch();
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      const end = (): void => {
        signal.removeEventListener('abort', end);
        wake.cancel();
        // The code that aborts need not know that it wakes a sleeper.
        this.touch();
        resolve();
      };
      const wake = this.at(ns, end);
      signal.addEventListener('abort', end);
    });
  }

  /**
   * Advances time until the promise settles, and settles as it does. Rejects if the queue runs
   * empty or `limitNs` is reached, which means that something waits forever.
   */
  until<T>(result: Promise<T>, limitNs = Number.POSITIVE_INFINITY): Promise<T> {
    let settled = false;
    const settle = (): void => {
      settled = true;
    };
    result.then(settle, settle);
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    let pauses = 0;
    const pump = (): void => {
      if (settled) return resolve(result);
      try {
        this.#run(limitNs);
      } catch (error) {
        reject(error);
        return;
      }
      pauses += 1;
      const awaited = this.#awaited;
      this.#awaited = undefined;
      if (awaited !== undefined) void awaited.then(afterPromises, reject);
      else if (pauses % pausesPerTurn === 0 || !this.#touched) this.#turns.next(pump);
      else void resolved.then(afterPromises);
    };
    const afterPromises = (): void => this.#turns.afterPromises(pump);
    queueMicrotask(afterPromises);
    return promise;
  }

  /** Runs events until one touches a promise, or for one turn. */
  #run(limitNs: number): void {
    const queue = this.#queue;
    this.#touched = false;
    for (let left = eventsPerTurn; left > 0 && !this.#touched; left -= 1) {
      const nextNs = queue.nextNs;
      if (nextNs >= limitNs) {
        throw new Error(
          nextNs === Number.POSITIVE_INFINITY
            ? `nothing is left to happen at ${this.#nowNs} ns of virtual time`
            : `the simulation is not over at ${limitNs} ns of virtual time`,
        );
      }
      this.#nowNs = nextNs;
      this.#events += 1;
      queue.pop().fire();
    }
    if (this.#limit !== undefined) this.#count(this.#limit);
  }

  /**
   * A link that releases held messages causes a burst too, but one with fewer events than the run
   * had before. So a storm is reported only when the total has doubled since the last quiet window.
   */
  #count({ count, withinNs, reached }: EventLimit): void {
    const events = this.#events;
    if (this.#nowNs >= this.#windowNs) {
      this.#windowNs = this.#nowNs + withinNs;
      if (events - this.#eventsBefore < count) this.#eventsWhenQuiet = events;
      this.#eventsBefore = events;
    } else if (events - this.#eventsBefore >= count && events >= 2 * this.#eventsWhenQuiet) {
      this.#limit = undefined;
      this.#touched = true;
      reached();
    }
  }
}
