/**
 * Determines which operation produced each observed prefix of a string. If several append the same
 * suffix, real time narrows the choice: an append overlaps the time between what precedes and what
 * follows it, and takes effect once. Any remaining ambiguity is resolved by a guess.
 */

import { at, ints } from '../search/ints.ts';
import { never } from '../search/problem.ts';
import { isGet, isPut, type TextEffects } from '../search/text-effects.ts';
import { unobservable } from '../search/texts.ts';
import { type Derivation, initially, underivable } from './derivation.ts';
import { IntervalIndex } from './interval-index.ts';

export const unassigned = -1;

/**
 * With more (state, candidate) pairs, constraint propagation is too slow, and the assignment is
 * greedy.
 */
const pairsMax = 100_000;

/** Per state: it was produced later than `before` and earlier than `after`. */
interface Spans {
  readonly before: Int32Array;
  readonly after: Int32Array;
}

interface Candidates {
  readonly state: number;
  readonly operations: readonly number[];
}

/** The puts, appends and reads of a history. */
export interface TextOperations {
  readonly count: number;
  readonly text: TextEffects;
  readonly derivation: Derivation;
  /** Per operation. `call` and `return` have an extra entry for the initial value. */
  readonly effect: Int32Array;
  readonly call: Int32Array;
  readonly return: Int32Array;
  /** Linked lists of the puts and appends of each effect, terminated by `unassigned`. */
  readonly firstOf: Int32Array;
  readonly nextOf: Int32Array;
  /** Throws OutOfTime. */
  readonly checkBudget: () => void;
}

/** Assigns a producer to each state that the reads in a prefix of the history depend on. */
export class Appends {
  readonly #t: TextOperations;
  readonly #required: number;
  readonly #end: number;
  /** Those states, each after its predecessors. */
  readonly #needed: number[] = [];
  readonly #isNeeded: Int32Array;
  /** Per state: the earliest return and the latest call of its readers. */
  readonly #firstReturn: Int32Array;
  readonly #lastCall: Int32Array;
  /** Per state: the put or append that produced it. */
  readonly producer: Int32Array;
  /** Per operation: the state that it is assigned to. */
  readonly produced: Int32Array;
  isGuess = false;

  constructor(t: TextOperations, required: number, end: number) {
    this.#t = t;
    this.#required = required;
    this.#end = end;
    const { states } = t.derivation;
    this.#isNeeded = ints(states);
    this.#firstReturn = ints(states).fill(never);
    this.#lastCall = ints(states).fill(-1);
    this.producer = ints(states).fill(unassigned);
    this.produced = ints(t.count).fill(unobservable);
  }

  find(): 'found' | 'illegal' {
    const { text, effect, call, return: returned } = this.#t;
    for (let i = 0; i < this.#required; i += 1) {
      const e = at(effect, i);
      if (at(text.kind, e) !== isGet) continue;
      const state = at(text.from, e);
      this.#firstReturn[state] = Math.min(at(this.#firstReturn, state), at(returned, i));
      this.#lastCall[state] = Math.max(at(this.#lastCall, state), at(call, i));
      if (!this.#need(state)) return 'illegal';
    }
    return this.#assign();
  }

  /**
   * Marks a state and its predecessors as needed. Returns false if no operations can produce it.
   */
  #need(state: number): boolean {
    const { by, from } = this.#t.derivation;
    const needed = this.#needed;
    let low = needed.length;
    for (let s = state; at(this.#isNeeded, s) === 0; s = at(from, s)) {
      if (at(by, s) === underivable) return false;
      this.#isNeeded[s] = 1;
      needed.push(s);
      if (at(from, s) === unobservable) break;
    }
    // Reverse the new entries, so that predecessors come first.
    for (let high = needed.length - 1; low < high; low += 1, high -= 1) {
      const later = needed[low] as number;
      needed[low] = needed[high] as number;
      needed[high] = later;
    }
    return true;
  }

  /** The first operation in the list from `start` on that belongs to the prefix. */
  #nextOf(start: number): number {
    let i = start;
    while (i !== unassigned && i >= this.#required && at(this.#t.call, i) > this.#end) {
      i = at(this.#t.nextOf, i);
    }
    return i;
  }

  #assign(): 'found' | 'illegal' {
    const { by } = this.#t.derivation;
    const ambiguous: number[] = [];
    for (const state of this.#needed) {
      const effect = at(by, state);
      if (effect === initially) continue;
      const one = this.#nextOf(at(this.#t.firstOf, effect));
      if (one === unassigned) return 'illegal';
      const isOnly = this.#nextOf(at(this.#t.nextOf, one)) === unassigned;
      const isPutHere = at(this.#t.derivation.from, state) === unobservable;
      // A value that is put twice can be observed twice, so choosing one put is always a guess.
      if (isPutHere && !isOnly) this.isGuess = true;
      if (!isOnly) ambiguous.push(state);
      else if (!this.#bind(state, one)) return 'illegal';
    }
    return ambiguous.length === 0 || this.#choose(ambiguous) ? 'found' : 'illegal';
  }

  /** Returns false if the operation is already assigned. */
  #bind(state: number, i: number): boolean {
    if (at(this.produced, i) !== unobservable) return false;
    this.produced[i] = state;
    this.producer[state] = i;
    return true;
  }

  /**
   * Propagates forced assignments, and guesses when there are none. Returns false if a state has no
   * candidate left.
   */
  #choose(ambiguous: readonly number[]): boolean {
    const spans = this.#spans();
    const indexes = this.#indexByEffect(ambiguous);
    let left = this.#candidates(ambiguous, spans, indexes);
    if (left === undefined) return this.#assignGreedily(ambiguous, spans, indexes);
    while (left.length > 0) {
      this.#t.checkBudget();
      left = left.map(({ state, operations }) => ({
        state,
        operations: operations.filter((i) => at(this.produced, i) === unobservable),
      }));
      if (left.some(({ operations }) => operations.length === 0)) return false;
      let forced = left.filter(({ operations }) => operations.length === 1);
      if (forced.length === 0) {
        this.isGuess = true;
        forced = left.slice(0, 1);
      }
      for (const { state, operations } of forced)
        if (!this.#bind(state, operations[0] as number)) return false;
      left = left.filter(({ state }) => at(this.producer, state) === unassigned);
    }
    return true;
  }

  /** Gives each state its free candidate that returns first. */
  #assignGreedily(
    ambiguous: readonly number[],
    spans: Spans,
    indexes: ReadonlyMap<number, IntervalIndex>,
  ): boolean {
    this.isGuess = true;
    return ambiguous.every((state) => {
      const operations = indexes.get(at(this.#t.derivation.by, state));
      const i = operations?.take(at(spans.before, state), at(spans.after, state));
      return i !== undefined && this.#bind(state, i);
    });
  }

  /** Bounds when each state was produced, in a forward and a backward pass. */
  #spans(): Spans {
    const { derivation, call, return: returned } = this.#t;
    const { from, states } = derivation;
    const before = ints(states).fill(-1);
    const after = this.#firstReturn.slice();
    for (const state of this.#needed) {
      const source = at(from, state);
      if (source === unobservable) continue;
      const made = at(this.producer, source);
      const called = made === unassigned ? -1 : at(call, made);
      before[state] = Math.max(at(before, source), at(this.#lastCall, source), called);
    }
    for (let i = this.#needed.length - 1; i >= 0; i -= 1) {
      const state = this.#needed[i] as number;
      const source = at(from, state);
      if (source === unobservable) continue;
      const made = at(this.producer, state);
      const until = made === unassigned || made >= this.#required ? never : at(returned, made);
      after[source] = Math.min(at(after, source), at(after, state), until);
    }
    return { before, after };
  }

  /** Indexes the possible producers of these states. */
  #indexByEffect(ambiguous: readonly number[]): ReadonlyMap<number, IntervalIndex> {
    const { call, return: returned, firstOf, nextOf, derivation } = this.#t;
    const found = new Map<number, IntervalIndex>();
    for (const state of ambiguous) {
      const effect = at(derivation.by, state);
      if (found.has(effect)) continue;
      const operations: number[] = [];
      let i = this.#nextOf(at(firstOf, effect));
      for (; i !== unassigned; i = this.#nextOf(at(nextOf, i))) operations.push(i);
      found.set(effect, new IntervalIndex(operations, call, returned));
    }
    return found;
  }

  /**
   * The candidates that real time allows for each state, likeliest first: the earliest append, or
   * the latest put. Undefined if there are too many.
   */
  #candidates(
    ambiguous: readonly number[],
    { before, after }: Spans,
    indexes: ReadonlyMap<number, IntervalIndex>,
  ): Candidates[] | undefined {
    const { derivation, text } = this.#t;
    const found: Candidates[] = [];
    let pairs = 0;
    for (const state of ambiguous) {
      const effect = at(derivation.by, state);
      const operations = indexes.get(effect)?.between(at(before, state), at(after, state)) ?? [];
      const isPutHere = at(text.kind, effect) === isPut;
      // A put produces only one state, so its pairs are at most linear in number.
      if (!isPutHere) pairs += operations.length;
      if (pairs > pairsMax) return undefined;
      found.push({ state, operations: isPutHere ? operations.toReversed() : operations });
    }
    return found;
  }
}
