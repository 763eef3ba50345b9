/**
 * Pairs the put and the take of each value in a queue or stack. Each value is put once and taken at
 * most once.
 *
 *     put    |------|f                    f: the return of the put
 *     take               s|-------|       s: the call of the take
 *
 * If f < s, the value must be present throughout [f, s], which is its zone. Values that are never
 * taken count as taken concurrently at the end of time.
 */

import { at } from '../search/ints.ts';
import { never } from '../search/problem.ts';
import { sortByTimes, type Timeline } from './timeline.ts';

/** The end of time: after every event, but before `never`. */
export const end = never - 1;

/** The missing put of an initial value, or the missing take of a value that stays. */
export const none = -1;

/** An effect, with its value interned. */
export interface BufferAction {
  readonly kind: 'put' | 'take' | 'found-empty' | 'take-unknown' | 'nothing';
  /** For `put` and `take` only. */
  readonly value: number;
}

/**
 * The history up to a return. Operations that returned by then are required; those still open are
 * optional.
 */
export interface HistoryPrefix {
  readonly t: Timeline;
  readonly actions: readonly BufferAction[];
  /** Values 0 .. initial - 1 are the initial contents, in order. */
  readonly initial: number;
  readonly values: number;
  /** Operations 0 .. required - 1 of the timeline are still required. */
  readonly required: number;
  /** Operations called after this time are excluded. */
  readonly until: number;
}

export interface Lifetimes {
  /** The number of values, excluding optional puts that no take observed. */
  readonly count: number;
  readonly put: Int32Array;
  readonly take: Int32Array;
  readonly putCall: Int32Array;
  readonly putReturn: Int32Array;
  readonly takeCall: Int32Array;
  readonly takeReturn: Int32Array;
  /** Required takes that returned empty. */
  readonly empties: readonly number[];
  /** Indeterminate takes, in call order. */
  readonly unknown: readonly number[];
}

export type LifetimesResult =
  | { readonly kind: 'filed'; readonly lifetimes: Lifetimes }
  /** These operations contradict each other. */
  | { readonly kind: 'conflict'; readonly conflict: readonly number[] }
  | { readonly kind: 'unsuited' };

class LifetimeBuilder {
  readonly #s: HistoryPrefix;
  readonly #put: Int32Array;
  readonly #take: Int32Array;
  readonly #empties: number[] = [];
  readonly #unknown: number[] = [];
  /** Two required takes of the same value. */
  #duplicateTakes: readonly [number, number] | undefined;
  #isUnsuited = false;

  constructor(s: HistoryPrefix) {
    this.#s = s;
    this.#put = new Int32Array(s.values).fill(none);
    this.#take = new Int32Array(s.values).fill(none);
  }

  build(): LifetimesResult {
    const { t, actions, until } = this.#s;
    for (let i = 0; i < t.count; i += 1) {
      t.tick();
      if (at(t.call, i) <= until) this.#add(i, actions[at(t.effect, i)] as BufferAction);
    }
    if (this.#isUnsuited) return { kind: 'unsuited' };
    if (this.#duplicateTakes !== undefined) {
      const put = at(
        this.#put,
        (actions[at(t.effect, this.#duplicateTakes[0])] as BufferAction).value,
      );
      return {
        kind: 'conflict',
        conflict: [put, ...this.#duplicateTakes].filter((i) => i !== none),
      };
    }
    return this.#lifetimes();
  }

  #add(i: number, action: BufferAction): void {
    const { required, initial } = this.#s;
    const isRequired = i < required;
    switch (action.kind) {
      case 'nothing':
        return;
      case 'found-empty':
        if (isRequired) this.#empties.push(i);
        return;
      case 'take-unknown':
        if (isRequired) this.#isUnsuited = true;
        this.#unknown.push(i);
        return;
      case 'put':
        if (at(this.#put, action.value) !== none || action.value < initial) this.#isUnsuited = true;
        this.#put[action.value] = i;
        return;
      case 'take':
        this.#addTake(i, action.value);
    }
  }

  /**
   * Takes arrive in return order, optional ones last. Among optional ones, keep the earliest call.
   */
  #addTake(i: number, value: number): void {
    const { required, t } = this.#s;
    const other = at(this.#take, value);
    const isBetter = other >= required && at(t.call, i) < at(t.call, other);
    if (other === none || isBetter) this.#take[value] = i;
    else if (i < required) this.#duplicateTakes ??= [other, i];
  }

  #lifetimes(): LifetimesResult {
    const { t, values, initial, required } = this.#s;
    const array = () => new Int32Array(values);
    const [put, take, putCall, putReturn] = [array(), array(), array(), array()];
    const [takeCall, takeReturn] = [array(), array()];
    let count = 0;
    for (let v = 0; v < values; v += 1) {
      t.tick();
      const [i, j] = [at(this.#put, v), at(this.#take, v)];
      const isTaken = j !== none && j < required;
      if (v >= initial && i === none) {
        if (isTaken) return { kind: 'conflict', conflict: [j] };
        continue;
      }
      // Assume that an unobserved optional put never happened.
      if (i >= required && !isTaken) continue;
      const called = v < initial ? 2 * (v - initial) : at(t.call, i);
      const returned = v < initial ? called + 1 : i < required ? at(t.return, i) : never;
      const taken = j === none ? end : isTaken ? at(t.return, j) : never;
      if (taken < called) return { kind: 'conflict', conflict: [j, i] };
      put[count] = i;
      take[count] = j;
      putCall[count] = called;
      putReturn[count] = Math.min(returned, taken);
      takeCall[count] = j === none ? end : Math.max(at(t.call, j), called);
      takeReturn[count] = taken;
      count += 1;
    }
    const unknown = Array.from(sortByTimes(t, Int32Array.from(this.#unknown), t.call));
    const lifetimes = { count, put, take, putCall, putReturn, takeCall, takeReturn };
    return { kind: 'filed', lifetimes: { ...lifetimes, empties: this.#empties, unknown } };
  }
}

export const lifetimes = (s: HistoryPrefix): LifetimesResult => new LifetimeBuilder(s).build();

/** The puts and takes of these values. */
export const operationsOf = (l: Lifetimes, values: readonly number[]): readonly number[] =>
  values.flatMap((v) => [at(l.put, v), at(l.take, v)]).filter((i) => i !== none);
