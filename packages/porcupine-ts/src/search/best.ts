/**
 * Records the longest partial linearization of a search. It copies the path lazily and
 * incrementally, in amortized constant time per step.
 */

import { at, grown, ints } from './ints.ts';

/** States kept for the explanation of a violation. */
const maxStates = 16;

export class Best {
  /** The highest `Window.first` reached. */
  first = -1;
  /** Indices in `operations`, in order. */
  #path = ints(64);
  #length = 0;
  /** The length of the prefix that the saved path shares with the current one. */
  #common = 0;
  /** The length of a better prefix of the current path that is not saved yet, or 0. */
  #pendingDepth = 0;
  readonly #states = ints(maxStates);
  #stateCount = 0;

  /** Reports a legal path of `depth` steps that reaches `first` in this state. */
  reach(first: number, state: number, depth: number): void {
    if (first < this.first) return;
    if (first > this.first) {
      this.first = first;
      this.#pendingDepth = depth;
      this.#stateCount = 0;
    }
    if (this.#stateCount === maxStates) return;
    for (let i = 0; i < this.#stateCount; i += 1) if (at(this.#states, i) === state) return;
    this.#states[this.#stateCount] = state;
    this.#stateCount += 1;
  }

  /** Call before the search undoes the step at `depth`, or stops. */
  beforeBacktrack(path: Int32Array, depth: number): void {
    if (this.#pendingDepth > 0) this.#copy(path, this.#pendingDepth);
    if (depth - 1 < this.#common) this.#common = depth - 1;
  }

  /** Call when the search restarts. The saved path is kept. */
  restart(): void {
    this.#common = 0;
  }

  order(): Int32Array {
    return this.#path.slice(0, this.#length);
  }

  /** A copy. */
  states(): Int32Array {
    return this.#states.slice(0, this.#stateCount);
  }

  /** Replaces the state ids after they were compacted. */
  renumber(states: Int32Array): void {
    this.#states.set(states);
  }

  #copy(path: Int32Array, depth: number): void {
    this.#pendingDepth = 0;
    this.#path = grown(this.#path, depth);
    for (let i = this.#common; i < depth; i += 1) this.#path[i] = at(path, i);
    this.#length = depth;
    this.#common = depth;
  }
}
