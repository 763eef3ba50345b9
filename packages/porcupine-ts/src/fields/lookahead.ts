/**
 * Per-field lookahead: a memoized search that linearizes the rest of one field's history, with an
 * unlimited supply of every optional operation. This is a relaxation, so a dead end here is one for
 * the whole history. The number of optional operations that it needs is the heuristic cost of a
 * configuration.
 */

import { type GrowthLookahead, growthLookahead } from '../search/growth.ts';
import { at, ints } from '../search/ints.ts';
import { Supply } from '../search/supply.ts';
import { impossible } from '../search/transitions.ts';
import { Window } from '../search/window.ts';
import { IntTupleMap } from './int-tuple-map.ts';
import type { Field } from './layout.ts';
import { type Reach, reachOf } from './reach.ts';
import { UniqueValues } from './unique-values.ts';

/** More than one, because some reads, such as a failed cas, constrain little. */
const readsAhead = 8;
/** The memo table reserves 0 for a missing entry. */
const encodeCost = (cost: number): number => (cost === Infinity ? -1 : cost + 1);
const decodeCost = (cached: number): number => (cached === -1 ? Infinity : cached - 1);

const firstWord = 0;
const stateWord = 1;
const bitsWord = 2;

/** Stands for all states that no operation can observe next. */
const irrelevant = -1;

/** The values observed by optional operations, and by those with several alternatives. */
function observed({
  register,
  required,
  effectOf,
}: Field['problem']): ReadonlySet<number> | undefined {
  if (register === undefined) return undefined;
  const isRequired = new Set(required);
  const others = effectOf.filter((_, i) => !isRequired.has(i));
  return new Set(others.map((effect) => at(register.from, effect)));
}

/** A frame of the depth-first search. */
interface Frame {
  readonly state: number;
  /**
   * Candidate moves as triples: a required operation, the resulting state, and the fewest optional
   * operations that it needs.
   */
  readonly next: number[];
  tried: number;
  /** Whether `next` includes the moves that need optional operations first. */
  isExpanded: boolean;
  /** The lowest cost found so far to complete the field from here. */
  cost: number;
  /** The move that led here: its operation, the window's undo data, and its cost. */
  readonly placed: number;
  readonly mark: number;
  readonly first: number;
  readonly taken: number;
}

const nextWords = 3;
/** The step budget of a query, after which it returns the best cost found. */
const stepsPerOperation = 4;
const minSteps = 1000;
/** The most successor states via optional operations that are tried per required operation. */
const maxOptionalSuccessors = 4;
/** High but finite: the search was truncated, so a completion may exist. */
const unknownCost = 1 << 20;

export class Lookahead {
  /** The field's linearized operations. `Board` keeps it in step with the main search. */
  readonly window: Window;
  steps = 0;
  readonly #field: Field;
  /** The number of required operations to linearize. */
  readonly #until: number;
  readonly #memo: IntTupleMap;
  readonly #key: Int32Array;
  readonly #reach: Reach;
  readonly #unique: UniqueValues;
  /** For a register: the values that operations other than the required ones may observe. */
  readonly #observed: ReadonlySet<number> | undefined;
  readonly #growth: GrowthLookahead | undefined;
  /** At or below this cost, optional moves are not tried in order to improve it. */
  readonly #acceptableCost: number;
  readonly #supply: Supply;
  /** An effect was visited in the current scan if it has the current stamp. */
  readonly #stamps: Int32Array;
  #stamp = 0;

  /** The goal is to linearize the field's first `until` required operations. */
  constructor(field: Field, until: number) {
    const { problem: p, transitions } = field;
    this.#field = field;
    this.#until = until;
    this.window = new Window(p);
    this.#key = ints(bitsWord + this.window.bits.length);
    this.#memo = new IntTupleMap(this.#key.length);
    this.#reach = reachOf(p, transitions);
    this.#unique = new UniqueValues(p, until);
    const isComplete = until === p.required.length;
    this.#growth = isComplete ? growthLookahead(p, transitions, readsAhead) : undefined;
    this.#acceptableCost = p.register === undefined ? unknownCost - 1 : 0;
    this.#supply = new Supply(p, ints(p.classEffect.length));
    this.#stamps = ints(p.inputs.length);
    this.#observed = observed(p);
  }

  get bytes(): number {
    return this.#memo.bytes;
  }

  /**
   * The state for cache keys: -1 for a register value that no operation can observe next. Other
   * states are unchanged.
   */
  canonicalState(state: number): number {
    if (this.#observed === undefined || this.#observed.has(state)) return state;
    const { problem: p } = this.#field;
    const from = p.register?.from as Int32Array;
    const w = this.window;
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      if (at(from, at(p.effect, j)) === state) return state;
    }
    if (this.#unique.isNeeded(state, w)) return state;
    return irrelevant;
  }

  /** Whether the value cannot recur and still has a reader to linearize. */
  isStillNeeded(state: number): boolean {
    return this.#unique.isNeeded(state, this.window);
  }

  /**
   * The fewest optional operations needed to complete the field from this state and the current
   * window. Infinity only if that is impossible.
   */
  cost(state: number): number {
    if (this.window.first >= this.#until) return 0;
    const cached = this.#lookUp(state);
    if (cached !== 0) return decodeCost(cached);
    const stepLimit = this.steps + minSteps + stepsPerOperation * this.window.count;
    const path = [this.#newFrame(state, -1, 0, 0, 0)];
    for (;;) {
      const frame = path[path.length - 1] as Frame;
      if (this.steps > stepLimit) frame.cost = Math.min(frame.cost, unknownCost);
      else if (frame.tried < frame.next.length && frame.cost > 0) {
        this.#tryNext(frame, path);
        continue;
      } else if (!frame.isExpanded && frame.cost > this.#acceptableCost) {
        this.#addOptionalMoves(frame);
        continue;
      }
      this.#memoize(frame.state, frame.cost);
      path.pop();
      const before = path[path.length - 1];
      if (before === undefined) return frame.cost;
      this.window.unplace(frame.placed, frame.mark, frame.first);
      before.cost = Math.min(before.cost, frame.cost + frame.taken);
    }
  }

  #tryNext(frame: Frame, path: Frame[]): void {
    const w = this.window;
    const [j, state, taken] = frame.next.slice(frame.tried) as [number, number, number];
    frame.tried += nextWords;
    if (taken >= frame.cost) return;
    const { mark, first } = w;
    w.place(j);
    this.steps += 1;
    const cached = w.first >= this.#until ? encodeCost(0) : this.#lookUp(state);
    if (cached === 0) {
      path.push(this.#newFrame(state, j, mark, first, taken));
      return;
    }
    w.unplace(j, mark, first);
    frame.cost = Math.min(frame.cost, decodeCost(cached) + taken);
  }

  #newFrame(state: number, placed: number, mark: number, first: number, taken: number): Frame {
    this.#field.problem.tick();
    const next: number[] = [];
    const isExpanded = this.#isHopeless(state) || this.#findNext(state, next);
    return { state, next, tried: 0, isExpanded, cost: Infinity, placed, mark, first, taken };
  }

  /**
   * Adds the moves that need no optional operation. Returns true if one is forced: a legal read.
   */
  #findNext(state: number, next: number[]): boolean {
    const { problem: p, transitions } = this.#field;
    const w = this.window;
    this.#stamp += 1;
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      const effect = at(p.effect, j);
      if (at(this.#stamps, effect) === this.#stamp) continue;
      this.#stamps[effect] = this.#stamp;
      const to = transitions.next(state, effect);
      if (to === state && at(p.readonly, effect) === 1) {
        next.length = 0;
        next.push(j, to, 0);
        return true;
      }
      if (to !== impossible && (to === state || !this.#unique.isNeeded(state, w, j))) {
        next.push(j, to, 0);
      }
    }
    return false;
  }

  /** Adds the moves that optional operations enable. */
  #addOptionalMoves(frame: Frame): void {
    const { state, next } = frame;
    const w = this.window;
    frame.isExpanded = true;
    this.#reach.begin(state, w.deadline, this.#growth && this.#isHopeless);
    let { isComplete } = this.#reach;
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      if (this.#unique.isNeeded(state, w, j)) continue;
      const most = next.length + nextWords * maxOptionalSuccessors;
      this.#reach.after(at(this.#field.problem.effect, j), (to, steps) => {
        if (next.length < most) next.push(j, to, steps);
        else isComplete = false;
      });
    }
    if (!isComplete) frame.cost = Math.min(frame.cost, unknownCost);
  }

  readonly #isHopeless = (state: number): boolean =>
    this.#growth?.isDeadEnd(this.window, this.#supply, state) === true;

  #lookUp(state: number): number {
    this.#setKey(state);
    return this.#memo.get(this.#key);
  }

  #memoize(state: number, cost: number): void {
    this.#setKey(state);
    this.#memo.set(this.#key, encodeCost(cost));
  }

  #setKey(state: number): void {
    const { bits, first } = this.window;
    this.#key[firstWord] = first;
    this.#key[stateWord] = this.canonicalState(state);
    for (let i = 0; i < bits.length; i += 1) this.#key[bitsWord + i] = at(bits, i);
  }
}
