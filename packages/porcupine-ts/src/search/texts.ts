/**
 * Represents the states of an appendable string as integers.
 *
 * A string that is not a prefix of any observed string stays unobservable until the next put, so
 * all such strings are one state, `unobservable`. Every other state is an observed string and a
 * prefix length. A step therefore compares a few characters, and never builds or hashes a string.
 */

import { partitionPoint } from '../partition-point.ts';
import { at, ints } from './ints.ts';
import { PairTable } from './pairs.ts';

export const unobservable = 0;

/** An estimate, for the initial table size. */
const statesPerText = 8;

/** The same as `text.startsWith(start)`, and faster. */
const startsWith = (text: string, start: string): boolean =>
  text.length >= start.length && text.slice(0, start.length) === start;

function commonLength(a: string, b: string): number {
  const least = Math.min(a.length, b.length);
  let length = 0;
  while (length < least && a.charCodeAt(length) === b.charCodeAt(length)) length += 1;
  return length;
}

/** A new string is compared with only this many recent runs. */
const runsScanned = 8;

/** Whether either string is a prefix of the other. */
const arePrefixRelated = (a: string, b: string): boolean =>
  a.length < b.length ? startsWith(b, a) : startsWith(a, b);

/**
 * The observed strings. Most extend a recent one or are a prefix of it. Such strings form a *run*,
 * of which only the longest is kept.
 */
export class Observations {
  /** The longest string of each run. */
  readonly tips: string[] = [];
  /** Per observation: its run and its length. */
  readonly #run: number[] = [];
  readonly #length: number[] = [];
  #latest: string | undefined;
  #latestRun = 0;

  /** Returns the observation's id. Consecutive equal strings share one. */
  add(text: string): number {
    if (text !== this.#latest) {
      this.#latest = text;
      this.#latestRun = this.#runOf(text);
      this.#run.push(this.#latestRun);
      this.#length.push(text.length);
    }
    return this.count - 1;
  }

  #runOf(text: string): number {
    const { tips } = this;
    const first = Math.max(0, tips.length - runsScanned);
    let run = this.#latestRun;
    if (tips.length === 0 || !arePrefixRelated(tips[run] as string, text)) {
      run = tips.length - 1;
      while (run >= first && !arePrefixRelated(tips[run] as string, text)) run -= 1;
    }
    if (run < first) return tips.push(text) - 1;
    if (text.length > (tips[run] as string).length) tips[run] = text;
    return run;
  }

  get count(): number {
    return this.#run.length;
  }

  run(observation: number): number {
    return this.#run[observation] as number;
  }

  length(observation: number): number {
    return this.#length[observation] as number;
  }
}

export class PrefixStates {
  /** The maximal observed strings, sorted. */
  readonly longest: readonly string[];
  /** The length of the common prefix of strings i and i + 1. */
  readonly #common: Int32Array;
  readonly #observations: Observations;
  /** Per run: the index of a maximal string that extends it. */
  readonly #longestOf: Int32Array;
  readonly #ids: PairTable;
  /** Per state: the range of `longest` that has this prefix, and the prefix's length. */
  readonly #first: number[] = [-1];
  readonly #end: number[] = [-1];
  readonly #length: number[] = [-1];

  constructor(observations: Observations) {
    const { tips } = observations;
    const sorted = [...tips].sort();
    const longest = sorted.filter((text, i) => {
      const next = sorted[i + 1];
      return next === undefined || !startsWith(next, text);
    });
    this.longest = longest;
    const count = longest.length;
    this.#common = ints(count);
    for (let i = 0; i + 1 < count; i += 1) {
      this.#common[i] = commonLength(longest[i] as string, longest[i + 1] as string);
    }
    this.#observations = observations;
    this.#longestOf = ints(tips.length);
    for (let run = 0; run < tips.length; run += 1) {
      this.#longestOf[run] = this.#lowerBound(tips[run] as string);
    }
    this.#ids = new PairTable(statesPerText * count);
  }

  /** How many states there are so far. */
  get count(): number {
    return this.#first.length;
  }

  /** The state of any string. */
  of(text: string): number {
    const i = this.#lowerBound(text);
    const longest = this.longest[i];
    return longest !== undefined && startsWith(longest, text)
      ? this.#state(i, text.length)
      : unobservable;
  }

  /** The state of an observation. */
  seen(observation: number): number {
    const longest = at(this.#longestOf, this.#observations.run(observation));
    return this.prefix(longest, this.#observations.length(observation));
  }

  /** The state of a prefix of a maximal string. */
  prefix(longest: number, length: number): number {
    let first = longest;
    while (first > 0 && at(this.#common, first - 1) >= length) first -= 1;
    return this.#state(first, length);
  }

  /** The state after something is appended. */
  after(state: number, appended: string): number {
    if (state === unobservable) return unobservable;
    const length = this.length(state);
    const end = this.#end[state] as number;
    for (let i = this.first(state); i < end; i += 1) {
      if (this.longest[i]?.startsWith(appended, length) === true) {
        return this.#state(i, length + appended.length);
      }
    }
    return unobservable;
  }

  /** Whether `from` is a prefix of `to`. */
  leadsTo(from: number, to: number): boolean {
    if (from === unobservable || to === unobservable) return from === to;
    const first = this.first(to);
    const isBelow = first >= this.first(from) && first < (this.#end[from] as number);
    return isBelow && this.length(to) >= this.length(from);
  }

  /**
   * The index of the first maximal string with this prefix. The state must not be `unobservable`.
   */
  first(state: number): number {
    return this.#first[state] as number;
  }

  length(state: number): number {
    return this.#length[state] as number;
  }

  /** Undefined for `unobservable`, which stands for many strings. */
  text(state: number): string | undefined {
    return state === unobservable
      ? undefined
      : this.longest[this.first(state)]?.slice(0, this.length(state));
  }

  #lowerBound(text: string): number {
    return partitionPoint(this.longest.length, (i) => (this.longest[i] ?? '') < text);
  }

  #state(first: number, length: number): number {
    const fresh = this.#first.length;
    const state = this.#ids.numberOf(first, length, fresh);
    if (state < fresh) return state;
    let end = first + 1;
    while (end < this.longest.length && at(this.#common, end - 1) >= length) end += 1;
    this.#first.push(first);
    this.#end.push(end);
    this.#length.push(length);
    return state;
  }
}
