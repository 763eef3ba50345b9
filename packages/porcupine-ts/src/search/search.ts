/**
 * The general search: depth-first search for a linearization (Wing and Gong 1993) with a cache of
 * visited configurations (Lowe 2017), over a sliding window (`window.ts`). It is iterative,
 * resumable and deterministic.
 *
 * Its reductions rest on exchange arguments about a linearization with the fewest optional
 * operations:
 * - A legal `readonly` operation is linearized immediately.
 * - Of open operations with equal effects, only the first to return is tried, optional ones last.
 * - An optional operation is skipped if it changes nothing or directly precedes a `blind` write. A
 *   required one there is hidden (`order.ts`).
 * - Lookahead prunes dead ends (`growth.ts`).
 *
 * Candidates are tried in return order, optional ones last, which tends to find a witness early.
 */

import { illegal } from '../model.ts';
import type { Operation } from '../operation.ts';
import { Best } from './best.ts';
import {
  Candidates,
  foundNothing,
  foundOptional,
  foundRequired,
  foundUnbounded,
} from './candidates.ts';
import { type GrowthLookahead, growthLookahead } from './growth.ts';
import { at, ints } from './ints.ts';
import { unfolded } from './order.ts';
import { Position } from './position.ts';
import type { Problem } from './problem.ts';
import { replay } from './replay.ts';
import { forced, hidden } from './stack.ts';
import { Transitions } from './transitions.ts';
import { Visited } from './visited.ts';

/** `paused`: out of steps, call again. */
export type Progress = 'ok' | 'illegal' | 'paused';

/** Steps between memory checks. */
const stepsPerCheck = 256;
/** Extra steps after an illegal verdict, to make the explanation exact. */
const explanationSteps = 20_000;
/** Lookahead starts after this many steps, beyond one per operation. */
const lookaheadAfterSteps = 256;
/** The cursor before anything has been tried. */
const atStart = -1;
/** The cursor when hiding the first operation has been tried, and nothing else. */
const afterHiding = -2;

export class Search<State, Input, Output> {
  /** Candidates tried so far. */
  steps = 0;
  readonly transitions: Transitions<State, Input, Output>;
  readonly #p: Problem<State, Input, Output>;
  readonly #candidates: Candidates<State, Input, Output>;
  readonly #best = new Best();
  readonly #anyReadonly: boolean;
  readonly #anyBlind: boolean;
  readonly #stepsPerCheck: number;
  #nextCheck: number;
  /** 1 for the optional classes whose supply is limited (see `supply.ts`). */
  readonly #counted: Int32Array;
  #position: Position;
  #visited: Visited;
  /** True on reaching a new configuration; false when resuming after `#cursor`. */
  #entering = true;
  #cursor = atStart;
  /** The highest `first` that any path reached, and the classes that this path overdrew. */
  #furthest = -1;
  #furthestOverdrew: readonly number[] = [];
  /** Once the verdict is illegal: the step at which to stop refining the explanation. */
  #explainUntil = Infinity;
  #blocked = -1;
  #growth: GrowthLookahead | undefined;
  #looksAhead = false;
  #memoryLimitBytes = Infinity;

  /** Checks its memory every `everySteps` steps. Throws OutOfTime and the model's exceptions. */
  constructor(p: Problem<State, Input, Output>, everySteps = stepsPerCheck) {
    this.#p = p;
    this.#stepsPerCheck = everySteps;
    this.#nextCheck = everySteps;
    this.transitions = new Transitions(p);
    this.#candidates = new Candidates(p, this.transitions);
    this.#anyReadonly = p.readonly.includes(1);
    this.#anyBlind = p.blind.includes(1);
    this.#counted = ints(p.classEffect.length);
    this.#position = new Position(p, this.#counted, this.transitions.initial());
    this.#visited = new Visited(p, this.#position);
  }

  /** Estimated memory use. */
  get bytes(): number {
    return this.#visited.bytes + this.transitions.bytes + (this.#growth?.bytes ?? 0);
  }

  /**
   * Runs this many steps; how they are sliced does not affect the search. Throws OutOfTime and the
   * model's exceptions, after which only `order` may be called.
   */
  run(steps: number, memoryLimitBytes: number): Progress {
    this.#memoryLimitBytes = memoryLimitBytes;
    const until = this.steps + steps;
    while (this.steps < until) {
      const end = this.#entering ? this.#enter() : this.#proceed();
      if (end !== 'paused') return end;
      if (this.steps < this.#nextCheck) continue;
      this.#nextCheck = this.steps + this.#stepsPerCheck;
      if (this.steps >= this.#explainUntil) return 'illegal';
      this.#periodicCheck();
    }
    return 'paused';
  }

  /** The longest partial linearization so far; complete after `ok`. */
  order(): readonly Operation<Input, Output>[] {
    const order: Operation<Input, Output>[] = [];
    for (const i of this.ids()) order.push(this.#operation(i));
    return order;
  }

  /** `order`, as indices in `operations`. */
  ids(): Int32Array {
    const { path, depth } = this.#position.stack;
    const done = this.#position.isEnd;
    if (!done) this.#best.beforeBacktrack(path, depth);
    const ids = done ? path.slice(0, depth) : this.#best.order();
    const { blind, effectOf } = this.#p;
    return unfolded(ids, (i) => at(blind, at(effectOf, i)) === 1);
  }

  /** After `illegal`. */
  blocked(): Operation<Input, Output> {
    return this.#operation(at(this.#p.required, this.#blocked));
  }

  /** After `illegal`: states in which `blocked` was rejected. */
  statesBefore(): readonly State[] {
    if (this.#best.first !== this.#blocked) return [];
    if (this.#p.text !== undefined) {
      const state = replay(this.#p, this.ids());
      return state === illegal ? [] : [state];
    }
    return Array.from(this.#best.states(), (id) => this.transitions.state(id));
  }

  #operation(index: number): Operation<Input, Output> {
    return this.#p.operations[index] as Operation<Input, Output>;
  }

  #enter(): Progress {
    this.steps += 1;
    const { window, supply, state, stack } = this.#position;
    const { first, count } = window;
    if (first > this.#furthest) {
      this.#furthest = first;
      this.#furthestOverdrew = supply.overdrawnClasses();
    }
    if (!supply.overdrawn) {
      if (first === count) return 'ok';
      this.#best.reach(first, state, stack.depth);
    } else if (first === count) {
      this.#refine(supply.overdrawnClasses());
      return 'paused';
    }
    if (this.#anyReadonly && this.#placeReadonly()) return 'paused';
    this.#entering = false;
    this.#cursor = atStart;
    const isPruned = this.#isHopeless() || this.#visited.covers(this.#position);
    return isPruned ? this.#backtrack() : this.#proceed();
  }

  /** Tries the next candidate after the cursor, or backtracks. */
  #proceed(): Progress {
    this.steps += 1;
    const position = this.#position;
    if (this.#cursor === atStart && this.#anyBlind && position.hide()) {
      this.#entering = true;
      return 'paused';
    }
    const candidates = this.#candidates;
    const found = candidates.find(position, this.#cursor);
    if (found === foundNothing) return this.#backtrack();
    const { choice, to } = candidates;
    if (found === foundRequired) position.place(choice, to, 0);
    else if (found === foundOptional) position.use(choice, to);
    else if (found === foundUnbounded) this.#refine([choice]);
    this.#entering = true;
    return 'paused';
  }

  /** Linearizes one legal read-only operation, if there is one. */
  #placeReadonly(): boolean {
    const j = this.#candidates.readonlyNow(this.#position);
    if (j < 0) return false;
    this.#position.place(j, this.#position.state, forced);
    return true;
  }

  /** Undoes steps up to the latest choice point. */
  #backtrack(): Progress {
    const position = this.#position;
    const { stack } = position;
    while (stack.depth > 0) {
      this.#best.beforeBacktrack(stack.path, stack.depth);
      position.undo();
      const flags = stack.flags(stack.depth);
      if ((flags & forced) !== 0) continue;
      this.#entering = false;
      this.#cursor = (flags & hidden) !== 0 ? afterHiding : stack.choice(stack.depth);
      return 'paused';
    }
    return this.#exhausted();
  }

  /**
   * The verdict is illegal. If the longest path overdrew a class, searches again for an exact
   * explanation.
   */
  #exhausted(): Progress {
    this.#blocked = this.#furthest;
    if (this.#furthestOverdrew.length === 0) return 'illegal';
    if (this.#explainUntil === Infinity) {
      this.#explainUntil = this.steps + Math.max(explanationSteps, this.steps);
    }
    this.#refine(this.#furthestOverdrew);
    return 'paused';
  }

  /** Restarts, with the supply of these classes limited too. */
  #refine(overdrawn: readonly number[]): void {
    for (const k of overdrawn) this.#counted[k] = 1;
    const { path, depth } = this.#position.stack;
    this.#best.beforeBacktrack(path, depth);
    this.#best.restart();
    this.#furthest = -1;
    this.#furthestOverdrew = [];
    this.#position = new Position(this.#p, this.#counted, this.transitions.initial());
    this.#visited = new Visited(this.#p, this.#position);
    this.#entering = true;
  }

  #isHopeless(): boolean {
    const { window, supply, state } = this.#position;
    return this.#growth?.isDeadEnd(window, supply, state) === true;
  }

  /** Enables lookahead once the search is hard, and enforces the memory limit. */
  #periodicCheck(): void {
    const easySteps = this.#p.text === undefined ? lookaheadAfterSteps : 0;
    const isHard = this.steps > this.#p.required.length + easySteps;
    if (isHard && !this.#looksAhead) this.#lookAhead();
    if (this.bytes > this.#memoryLimitBytes) this.#evict();
  }

  /** Restarts with lookahead. Easy searches skip its set-up cost. */
  #lookAhead(): void {
    this.#looksAhead = true;
    this.#growth = growthLookahead(this.#p, this.transitions);
    if (this.#growth !== undefined) this.#refine([]);
  }

  /**
   * Evicts cache entries and compacts the state ids. This costs time, but never affects the
   * verdict.
   */
  #evict(): void {
    const { stack, window } = this.#position;
    this.#visited.evict(window.first);
    const current = Int32Array.of(this.#position.state);
    const best = this.#best.states();
    const visited = this.#visited.states();
    const states = stack.states();
    this.transitions.keepOnly([states, current, best, visited]);
    stack.renumber(states);
    this.#visited.renumber(visited);
    this.#position.state = at(current, 0);
    this.#best.renumber(best);
    this.#growth?.clearCache();
  }
}
