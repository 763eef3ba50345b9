/**
 * Combinators that control timing: timeLimit, stagger, delay, sleep, log. Arguments are
 * milliseconds; fractions are fine.
 */

import type { Operation } from '../history/operation.ts';
import { fraction } from '../random/random.ts';
import type { Context, Generator, Next, Planned, Thread } from './generator.ts';
import { at, done, emit, lift, nothing, nsOf, pending, type Source, sooner } from './source.ts';

/**
 * Ends `ms` after its first operation, unless `isExtended` holds then. Operations in progress may
 * complete later.
 *
 * Throws RangeError for a bad time.
 */
export function timeLimit(
  ms: number,
  source: Source,
  isExtended: () => boolean = () => false,
): Generator {
  const ns = nsOf('timeLimit', ms);
  return new TimeLimit({ ns: () => ns, isExtended }, lift(source), undefined);
}

/** As `timeLimit`, with a limit that may change until it is reached. */
export const amendableTimeLimit = (
  ms: () => number,
  source: Source,
  isExtended: () => boolean,
): Generator =>
  new TimeLimit({ ns: () => nsOf('timeLimit', ms()), isExtended }, lift(source), undefined);

interface Limit {
  readonly ns: () => number;
  readonly isExtended: () => boolean;
}

/** A limit is extended by this much at a time. */
const extensionNs = 100_000_000;

class TimeLimit implements Generator {
  readonly #limit: Limit;
  readonly #inner: Generator;
  readonly #startNs: number | undefined;

  constructor(limit: Limit, inner: Generator, startNs: number | undefined) {
    this.#limit = limit;
    this.#inner = inner;
    this.#startNs = startNs;
  }

  next(context: Context): Next {
    const ns = this.#limit.ns();
    const endNs = this.#startNs === undefined ? undefined : this.#startNs + ns;
    if (endNs !== undefined && context.timeNs >= endNs) {
      if (!this.#limit.isExtended()) return done;
      const extension = { ...this.#limit, ns: () => extensionNs };
      return new TimeLimit(extension, this.#inner, context.timeNs).next(context);
    }
    const next = this.#inner.next(context);
    if (next.kind === 'done') return done;
    if (next.kind === 'pending') return pending(this.#with(next.then), sooner(next.untilNs, endNs));
    const timeNs = Math.max(next.planned.timeNs, context.timeNs);
    const startNs = this.#startNs ?? timeNs;
    // This operation is past the limit, but an event may produce an earlier one, so wait until the
    // limit.
    if (timeNs >= startNs + ns) return endNs === undefined ? done : pending(this, endNs);
    return emit(next.planned, new TimeLimit(this.#limit, next.then, startNs));
  }

  update(context: Context, event: Operation, thread: Thread): Generator {
    return this.#with(this.#inner.update(context, event, thread));
  }

  #with(inner: Generator): TimeLimit {
    return inner === this.#inner ? this : new TimeLimit(this.#limit, inner, this.#startNs);
  }
}

/** How far the schedule of `stagger` may lag behind, in mean intervals, and at least in ns. */
const staggerLag = { intervals: 2, ns: 10_000_000 } as const;

/**
 * Emits operations at random intervals of 0 to 2 x `ms`, over all threads together. It makes up for
 * short delays, but does not flood a system after an outage.
 *
 * Throws RangeError for a bad time.
 */
export const stagger = (ms: number, source: Source): Generator =>
  new Spaced(spacing(nsOf('stagger', ms), true), lift(source), undefined);

/** As `stagger`, with a mean interval that may change during the run. */
export function variableStagger(ms: () => number, source: Source): Generator {
  const variable = {
    ...spacing(nsOf('stagger', ms()), true),
    get intervalNs() {
      return nsOf('stagger', ms());
    },
  };
  return new Spaced(variable, lift(source), undefined);
}

/**
 * Emits operations `ms` apart, and catches up without bound when it is late.
 *
 * Throws RangeError for a bad time.
 */
export const delay = (ms: number, source: Source): Generator =>
  new Spaced(spacing(nsOf('delay', ms), false), lift(source), undefined);

/** How the next due time follows from the current one. */
interface Spacing {
  readonly intervalNs: number;
  readonly random: boolean;
  readonly lagNs: number;
}

const spacing = (intervalNs: number, random: boolean): Spacing => ({
  intervalNs,
  random,
  lagNs: random ? lagOfStagger(intervalNs) : Number.POSITIVE_INFINITY,
});

const lagOfStagger = (intervalNs: number): number =>
  Math.max(staggerLag.intervals * intervalNs, staggerLag.ns);

/**
 * The mean interval of `stagger(ms)`, and how far it may lag before it skips operations, both in
 * ms.
 */
export const paceOfStagger = (
  ms: number,
): { readonly intervalMs: number; readonly lagMs: number } => ({
  intervalMs: ms,
  lagMs: lagOfStagger(ms * 1e6) / 1e6,
});

class Spaced implements Generator {
  readonly #spacing: Spacing;
  readonly #inner: Generator;
  /** When the next operation is due; undefined before the first, which is due at once. */
  readonly #dueNs: number | undefined;

  constructor(spaced: Spacing, inner: Generator, dueNs: number | undefined) {
    this.#spacing = spaced;
    this.#inner = inner;
    this.#dueNs = dueNs;
  }

  next(context: Context): Next {
    const next = this.#inner.next(context);
    if (next.kind === 'done') return done;
    if (next.kind === 'pending') return pending(this.#with(next.then), next.untilNs);
    const possibleNs = Math.max(next.planned.timeNs, context.timeNs);
    const dueNs = this.#dueNs ?? possibleNs;
    const timeNs = Math.max(possibleNs, dueNs);
    const { intervalNs, random, lagNs } = this.#spacing;
    const gapNs = random ? Math.round(2 * intervalNs * fraction(context.random)) : intervalNs;
    const nextDueNs = Math.max(dueNs, timeNs - lagNs) + gapNs;
    const planned = random ? overdue(at(next.planned, timeNs), dueNs) : at(next.planned, timeNs);
    return emit(planned, new Spaced(this.#spacing, next.then, nextDueNs));
  }

  update(context: Context, event: Operation, thread: Thread): Generator {
    return this.#with(this.#inner.update(context, event, thread));
  }

  #with(inner: Generator): Spaced {
    return inner === this.#inner ? this : new Spaced(this.#spacing, inner, this.#dueNs);
  }
}

/** Records the due time of an operation that is late. */
const overdue = (planned: Planned, dueNs: number): Planned =>
  planned.kind === 'invoke' && planned.timeNs > dueNs ? { ...planned, dueNs } : planned;

/**
 * Keeps one thread busy for `ms`. Inside `phases` it pauses all threads.
 *
 * Throws RangeError for a bad time.
 */
export function sleep(ms: number): Generator {
  const forNs = nsOf('sleep', ms);
  return special((timeNs, thread) => ({ kind: 'sleep', timeNs, thread, forNs }));
}

/** Writes a line to the log of the run. */
export const log = (message: string): Generator =>
  special((timeNs, thread) => ({ kind: 'log', timeNs, thread, message }));

function special(plan: (timeNs: number, thread: Thread) => Planned): Generator {
  const self: Generator = {
    next(context) {
      const thread = context.someFree();
      if (thread === undefined) return pending(self);
      return emit(plan(context.timeNs, thread), nothing);
    },
    update: () => self,
  };
  return self;
}
