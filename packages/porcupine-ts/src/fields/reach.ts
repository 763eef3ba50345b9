/**
 * The states of one field that optional operations can reach before a deadline, given an unlimited
 * supply of each.
 */

import { none, type RegisterEffects } from '../search/effects.ts';
import { at, ints } from '../search/ints.ts';
import { never, type Problem } from '../search/problem.ts';
import { impossible, type Transitions } from '../search/transitions.ts';

/** Exploration is truncated beyond this. */
const maxStates = 32;

/** Call `begin`, then query with `after`. */
export interface Reach {
  /** False if the exploration was truncated. */
  readonly isComplete: boolean;
  /**
   * Starts from `state`, with the optional operations called before `deadline`. Skips states for
   * which `isHopeless` holds.
   */
  begin(state: number, deadline: number, isHopeless?: (state: number) => boolean): void;
  /**
   * Reports each state that the effect can produce after optional operations, with a lower bound on
   * their number.
   */
  after(effect: number, found: (to: number, steps: number) => void): void;
}

type Steps = Pick<Transitions<never, never, never>, 'next'>;

type Flat = Pick<
  Problem<unknown, unknown, unknown>,
  'classEffect' | 'classStart' | 'optionalCall' | 'register'
>;

/** For registers, where reachability can be precomputed per value. */
class RegisterReach implements Reach {
  readonly isComplete = true;
  #state = 0;
  #deadline = 0;
  readonly #register: RegisterEffects<unknown>;
  /** Per value: the earliest time at which it is reachable from any state. */
  readonly #since: Int32Array;
  /** The cas classes, with their first calls. */
  readonly #swaps: readonly { readonly from: number; readonly to: number; readonly call: number }[];

  constructor(p: Flat, register: RegisterEffects<unknown>) {
    this.#register = register;
    this.#since = ints(register.values.size).fill(never);
    const all = Array.from(p.classEffect, (effect, k) => ({
      from: at(register.from, effect),
      to: at(register.to, effect),
      call: at(p.optionalCall, at(p.classStart, k)),
    }));
    for (const { from, to, call } of all) if (from === none) this.#relax(to, call);
    this.#swaps = all.filter(({ from }) => from !== none);
    while (this.#swaps.some((one) => this.#follow(one)));
  }

  begin(state: number, deadline: number): void {
    this.#state = state;
    this.#deadline = deadline;
  }

  after(effect: number, found: (to: number, steps: number) => void): void {
    const { from, to } = this.#register;
    const need = at(from, effect);
    if (need === none || need === this.#state) return;
    if (at(this.#since, need) >= this.#deadline && !this.#isReachableByCas(need)) return;
    found(at(to, effect) === none ? need : at(to, effect), 1);
  }

  #relax(value: number, call: number): boolean {
    if (call >= at(this.#since, value)) return false;
    this.#since[value] = call;
    return true;
  }

  #follow({ from, to, call }: { from: number; to: number; call: number }): boolean {
    return this.#relax(to, Math.max(call, at(this.#since, from)));
  }

  /** Whether a chain of cas operations leads from the start state to `need`. */
  #isReachableByCas(need: number): boolean {
    const swaps = this.#swaps.filter(({ call }) => call < this.#deadline);
    const reached = new Set([this.#state]);
    for (const value of reached) {
      if (value === need) return true;
      for (const { from, to } of swaps) if (from === value) reached.add(to);
    }
    return false;
  }
}

interface Reached {
  /** The distance of each reachable state, in order of discovery. */
  readonly steps: ReadonlyMap<number, number>;
  /** False if truncated. */
  readonly isComplete: boolean;
}

/** Breadth-first search, for other models. */
class GeneralReach implements Reach {
  readonly #p: Flat;
  readonly #transitions: Steps;
  #reached: Reached = { steps: new Map(), isComplete: true };
  /**
   * By number of available classes, then by state. Unused with pruning, which depends on the
   * window.
   */
  readonly #cache: Map<number, Reached>[] = [];

  constructor(p: Flat, transitions: Steps) {
    this.#p = p;
    this.#transitions = transitions;
  }

  get isComplete(): boolean {
    return this.#reached.isComplete;
  }

  begin(state: number, deadline: number, isHopeless?: (state: number) => boolean): void {
    const classes = this.#classesBefore(deadline);
    if (isHopeless !== undefined) {
      this.#reached = this.#from(state, classes, isHopeless);
      return;
    }
    this.#cache[classes] ??= new Map();
    const known = this.#cache[classes];
    this.#reached = known.get(state) ?? this.#from(state, classes, () => false);
    known.set(state, this.#reached);
  }

  #from(state: number, classes: number, isHopeless: (state: number) => boolean): Reached {
    const steps = new Map([[state, 0]]);
    for (const [one, count] of steps) {
      for (let k = 0; k < classes; k += 1) {
        const to = this.#transitions.next(one, at(this.#p.classEffect, k));
        if (to !== impossible && !steps.has(to) && !isHopeless(to)) steps.set(to, count + 1);
      }
      if (steps.size > maxStates) break;
    }
    const isComplete = steps.size <= maxStates;
    steps.delete(state);
    return { steps, isComplete };
  }

  /** Classes are in the order of their first calls. */
  #classesBefore(deadline: number): number {
    const { classEffect, classStart, optionalCall } = this.#p;
    let low = 0;
    let high = classEffect.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (at(optionalCall, at(classStart, middle)) < deadline) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  after(effect: number, found: (to: number, steps: number) => void): void {
    for (const [one, steps] of this.#reached.steps) {
      const to = this.#transitions.next(one, effect);
      if (to !== impossible) found(to, steps);
    }
  }
}

export const reachOf = (p: Flat, transitions: Steps): Reach =>
  p.register === undefined ? new GeneralReach(p, transitions) : new RegisterReach(p, p.register);
