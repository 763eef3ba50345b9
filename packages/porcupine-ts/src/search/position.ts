/**
 * The mutable configuration of the general search, with undo: the operations linearized (placed) so
 * far, and the resulting state.
 */

import { at } from './ints.ts';
import type { Problem } from './problem.ts';
import { afterDirty, forced, hidden, overdrew, Stack } from './stack.ts';
import { Supply } from './supply.ts';
import { Window } from './window.ts';

const maxInitialStack = 1024;

export class Position {
  readonly window: Window;
  readonly supply: Supply;
  readonly stack: Stack;
  /** The state id. */
  state: number;
  /**
   * Whether a blind write next would make the previous step redundant, because that was optional or
   * could be hidden.
   */
  dirty = false;
  /**
   * How many operations had been called at the latest blind write. Only those can be hidden (see
   * `order.ts`).
   */
  covered = 0;
  readonly #p: Problem<unknown, unknown, unknown>;

  /** Starts with nothing linearized. For `counted`, see `Supply`. */
  constructor(p: Problem<unknown, unknown, unknown>, counted: Int32Array, state: number) {
    this.#p = p;
    this.window = new Window(p);
    this.supply = new Supply(p, counted);
    this.stack = new Stack(Math.min(this.window.count + 8, maxInitialStack));
    this.state = state;
  }

  /** Whether all required operations are linearized, and no optional class is overdrawn. */
  get isEnd(): boolean {
    return this.window.first === this.window.count && !this.supply.overdrawn;
  }

  /** Linearizes the open required operation j, which leads to state `to`. */
  place(j: number, to: number, flags: number): void {
    const w = this.window;
    this.#push(at(this.#p.required, j), j, flags);
    const effect = at(this.#p.effect, j);
    // Linearizing `first` opens new operations, which could not have preceded it, so that step is
    // never redundant.
    const isChoice = (flags & forced) === 0 && j !== w.first;
    this.dirty = isChoice && at(this.#p.total, effect) === 1;
    if (at(this.#p.blind, effect) === 1) this.covered = w.mark;
    w.place(j);
    this.state = to;
  }

  /** Hides the next operation to return, if it is total and was open at the latest blind write. */
  hide(): boolean {
    const w = this.window;
    const j = w.first;
    if (at(this.#p.total, at(this.#p.effect, j)) === 0) return false;
    if (at(w.callIndex, j) >= this.covered) return false;
    this.#push(~at(this.#p.required, j), j, hidden);
    w.place(j);
    return true;
  }

  /** Linearizes an optional operation of class k. */
  use(k: number, to: number): void {
    const w = this.window;
    const operation = this.supply.nextOperation(k);
    const overdraws = this.supply.use(k, w.deadline);
    this.#push(operation, w.count + k, overdraws ? overdrew : 0);
    if (at(this.#p.blind, at(this.#p.classEffect, k)) === 1) this.covered = w.mark;
    this.dirty = true;
    this.state = to;
  }

  /**
   * Undoes the latest step. Its choice and flags stay readable on the stack until the next step.
   */
  undo(): void {
    const { stack, window: w } = this;
    stack.depth -= 1;
    const d = stack.depth;
    const choice = stack.choice(d);
    const flags = stack.flags(d);
    if (choice < w.count) w.unplace(choice, stack.mark(d), stack.first(d));
    else this.supply.unuse(choice - w.count, (flags & overdrew) !== 0);
    this.state = stack.state(d);
    this.covered = stack.covered(d);
    this.dirty = (flags & afterDirty) !== 0;
  }

  #push(operation: number, choice: number, flags: number): void {
    const w = this.window;
    const all = flags | (this.dirty ? afterDirty : 0);
    this.stack.push(operation, choice, this.state, w.mark, w.first, this.covered, all);
  }
}
