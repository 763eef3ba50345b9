/**
 * Enumerates the moves of the general search: required operations in return order, then classes of
 * optional ones.
 */

import { at, ints } from './ints.ts';
import type { Position } from './position.ts';
import type { Problem } from './problem.ts';
import { impossible, type Transitions } from './transitions.ts';

/** The results of `find`. */
export const foundNothing = 0;
export const foundRequired = 1;
export const foundOptional = 2;
/** This class could be overdrawn indefinitely, so it must be counted (see `supply.ts`). */
export const foundUnbounded = 3;
export type Found = 0 | 1 | 2 | 3;

export class Candidates<State, Input, Output> {
  /** The operation or class found, and the state that it leads to. */
  choice = 0;
  to = 0;
  readonly #p: Problem<State, Input, Output>;
  readonly #transitions: Transitions<State, Input, Output>;
  /**
   * An effect was visited in the current scan if it has the current stamp. The second half is for
   * operations that cannot be hidden.
   */
  readonly #stamps: Int32Array;
  #stamp = 0;

  constructor(p: Problem<State, Input, Output>, transitions: Transitions<State, Input, Output>) {
    this.#p = p;
    this.#transitions = transitions;
    this.#stamps = ints(2 * p.inputs.length);
  }

  /** An open read-only operation that is legal now, or -1. */
  readonlyNow(position: Position): number {
    const { readonly, effect } = this.#p;
    const w = position.window;
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      const e = at(effect, j);
      if (at(readonly, e) === 1 && this.#transitions.next(position.state, e) === position.state) {
        return j;
      }
    }
    return -1;
  }

  /** Finds the move after `cursor`, which is the last choice tried, or negative at the start. */
  find(position: Position, cursor: number): Found {
    if (this.#findRequired(position, cursor)) return foundRequired;
    return this.#findOptional(position, Math.max(0, cursor - position.window.count + 1));
  }

  /** Also stamps each effect, which `#findOptional` relies on. */
  #findRequired(position: Position, cursor: number): boolean {
    const w = position.window;
    this.#stamp += 1;
    let isPastCursor = cursor < 0;
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      const effect = at(this.#p.effect, j);
      const isRedundant = this.#isSymmetric(position, j, effect);
      if (isPastCursor && !isRedundant && !this.#superfluous(position, effect)) {
        const to = this.#transitions.next(position.state, effect);
        if (to !== impossible) {
          this.choice = j;
          this.to = to;
          return true;
        }
      }
      if (j === cursor) isPastCursor = true;
    }
    return false;
  }

  /**
   * Symmetry reduction: whether an earlier-returning candidate has j's effect, so that the two are
   * interchangeable. They are not if only the earlier one can be hidden (see `order.ts`) and they
   * are not blind writes. Also stamps j.
   */
  #isSymmetric(position: Position, j: number, effect: number): boolean {
    const { total, blind, inputs } = this.#p;
    const isExposed =
      at(total, effect) === 1 &&
      at(blind, effect) === 0 &&
      at(position.window.callIndex, j) >= position.covered;
    const own = isExposed ? inputs.length + effect : effect;
    const isSymmetric =
      at(this.#stamps, inputs.length + effect) === this.#stamp ||
      (!isExposed && at(this.#stamps, effect) === this.#stamp);
    this.#stamps[effect] = this.#stamp;
    this.#stamps[own] = this.#stamp;
    return isSymmetric;
  }

  /** Optional candidates from class `from` on. */
  #findOptional(position: Position, from: number): Found {
    const { supply, state, stack } = position;
    const { count, deadline } = position.window;
    for (let k = from; k < supply.classes && supply.firstCall(k) < deadline; k += 1) {
      const effect = at(this.#p.classEffect, k);
      if (at(this.#stamps, effect) === this.#stamp || this.#superfluous(position, effect)) continue;
      if (!supply.available(k, deadline)) continue;
      const to = this.#transitions.next(state, effect);
      if (to === impossible || (to === state && !this.#coversMore(position, effect))) continue;
      this.choice = k;
      this.to = to;
      // An unlimited supply could generate new states forever without linearizing a required
      // operation.
      return stack.runOf(count + k, count) >= supply.size(k) ? foundUnbounded : foundOptional;
    }
    return foundNothing;
  }

  /**
   * A blind write of the current state is still useful if more operations can be hidden before it.
   */
  #coversMore(position: Position, effect: number): boolean {
    return at(this.#p.blind, effect) === 1 && position.covered < position.window.mark;
  }

  /** Whether the effect would overwrite the previous step and make it redundant. */
  #superfluous(position: Position, effect: number): boolean {
    return position.dirty && at(this.#p.blind, effect) === 1;
  }
}
