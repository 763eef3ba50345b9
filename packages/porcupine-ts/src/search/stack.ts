/** The undo stack of the general search, packed into integer arrays. */

import { at, grown, ints } from './ints.ts';

/** Step flag: the move was forced, so backtracking tries no alternative. */
export const forced = 1;
/** Step flag: it used more optional operations than its class has. */
export const overdrew = 2;
/** Step flag: `Position.dirty` was set before it. */
export const afterDirty = 4;
/** Step flag: the operation is hidden before a blind write (see `order.ts`). */
export const hidden = 8;

/** The layout of a step. */
const stepWords = 6;
const choiceWord = 0;
const stateWord = 1;
const markWord = 2;
const firstWord = 3;
const coveredWord = 4;
const flagsWord = 5;

export class Stack {
  depth = 0;
  /** Each step's index in `operations`, complemented if it is hidden. */
  path: Int32Array<ArrayBuffer>;
  #steps: Int32Array<ArrayBuffer>;

  /** `steps` is the initial capacity. */
  constructor(steps: number) {
    this.path = ints(steps);
    this.#steps = ints(stepWords * steps);
  }

  push(
    operation: number,
    choice: number,
    state: number,
    mark: number,
    first: number,
    covered: number,
    flags: number,
  ): void {
    const d = this.depth;
    if (d === this.path.length) this.#grow(d + 1);
    this.path[d] = operation;
    const steps = this.#steps;
    const step = stepWords * d;
    steps[step + choiceWord] = choice;
    steps[step + stateWord] = state;
    steps[step + markWord] = mark;
    steps[step + firstWord] = first;
    steps[step + coveredWord] = covered;
    steps[step + flagsWord] = flags;
    this.depth = d + 1;
  }

  /** A required operation j, or the number of required operations plus a class. */
  choice(d: number): number {
    return at(this.#steps, stepWords * d + choiceWord);
  }

  /** This and the next three return the values from before step d. */
  state(d: number): number {
    return at(this.#steps, stepWords * d + stateWord);
  }

  mark(d: number): number {
    return at(this.#steps, stepWords * d + markWord);
  }

  first(d: number): number {
    return at(this.#steps, stepWords * d + firstWord);
  }

  /** See `Position.covered`. */
  covered(d: number): number {
    return at(this.#steps, stepWords * d + coveredWord);
  }

  flags(d: number): number {
    return at(this.#steps, stepWords * d + flagsWord);
  }

  /** A copy of the states before all steps. */
  states(): Int32Array {
    return Int32Array.from({ length: this.depth }, (_, d) => this.state(d));
  }

  /** Replaces the state ids after they were compacted. */
  renumber(states: Int32Array): void {
    for (let d = 0; d < states.length; d += 1) {
      this.#steps[stepWords * d + stateWord] = at(states, d);
    }
  }

  /** How often this choice was made since the last required operation was placed. */
  runOf(choice: number, requiredCount: number): number {
    let uses = 0;
    for (let d = this.depth - 1; d >= 0 && this.choice(d) >= requiredCount; d -= 1) {
      if (this.choice(d) === choice) uses += 1;
    }
    return uses;
  }

  #grow(length: number): void {
    this.path = grown(this.path, length);
    this.#steps = grown(this.#steps, stepWords * length);
  }
}
