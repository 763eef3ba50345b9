/**
 * Generates successors for the register beam search: a breadth-first search from one configuration
 * to those in which a returning operation (the target) is linearized. `configurations.ts` defines
 * done and covered; a swap is a successful cas.
 *
 * Two reductions apply (exchange arguments in docs/algorithms.md). Of open operations with equal
 * effects, only the first to return is tried, optional ones last. An unobserved write is never
 * directly followed by an overwrite.
 */

import { at, ints } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import {
  Configurations,
  dominates,
  popCount,
  trailWord,
  unobservedWord,
  valueWord,
} from './configurations.ts';
import type { Open } from './open.ts';
import type { Trail } from './trail.ts';
import { isWrite, none, type RegisterHistory } from './view.ts';

/**
 * Heuristic weights for a pending read or swap, an uncovered write, a used write, a used optional
 * operation, and a needed value without a writer. Tuned empirically; they only affect what the beam
 * keeps.
 */
const undoneCost = 1;
const uncoveredCost = 0.1;
const spentCost = 0.3;
const optionalCost = 2;
const deficitCost = 2.5;

/** The bounds of one `run`. */
export interface Limits {
  readonly limit: number;
  readonly costLimit: number;
  readonly usesOptional: boolean;
}

export class Expansion {
  /** Steps of the latest `run`. */
  steps = 0;
  readonly #p: Problem<unknown, unknown, unknown>;
  readonly #h: RegisterHistory;
  readonly #slot: Int32Array;
  readonly #open: Open;
  readonly #called: Int32Array;
  readonly #trail: Trail;
  readonly #queue: Configurations;
  readonly #found: Configurations;
  readonly #scratch: Configurations;
  #target = 0;
  /** The target is already covered, so only linearizing it yields a new configuration. */
  #wasCovered = false;
  #time = 0;
  #limit = 0;
  #costLimit = 0;
  /** The cost of using an optional operation, per class. Large classes are cheaper. */
  readonly #classCost: Float64Array;
  /** The candidate operations, one per written value. */
  readonly #choices: Int32Array;
  #choiceCount = 0;

  constructor(
    p: Problem<unknown, unknown, unknown>,
    h: RegisterHistory,
    slot: Int32Array,
    open: Open,
    called: Int32Array,
    trail: Trail,
  ) {
    this.#p = p;
    this.#h = h;
    this.#slot = slot;
    this.#open = open;
    this.#called = called;
    this.#trail = trail;
    this.#choices = ints(open.holder.length);
    this.#queue = new Configurations(open.words, called.length);
    this.#found = new Configurations(open.words, called.length);
    this.#scratch = new Configurations(open.words, called.length);
    this.#classCost = Float64Array.from(p.classEffect, (_, k) => {
      return optionalCost / Math.sqrt(at(p.classStart, k + 1) - at(p.classStart, k));
    });
  }

  /**
   * Explores up to `limit` configurations, and returns those that let j return and cost less than
   * `costLimit`. The returned list is reused.
   */
  run(
    from: Configurations,
    index: number,
    j: number,
    time: number,
    { limit, costLimit, usesOptional }: Limits,
  ): Configurations {
    this.steps = 0;
    this.#costLimit = costLimit;
    this.#target = j;
    this.#time = time;
    this.#limit = limit;
    const queue = this.#queue;
    queue.size = 0;
    this.#found.size = 0;
    queue.add(from, index);
    queue.data[unobservedWord] = 0;
    const slot = at(this.#slot, j);
    const isCovered = (at(queue.data, queue.covered(0) + (slot >> 5)) >>> (slot & 31)) & 1;
    this.#wasCovered = isCovered === 1;
    for (let head = 0; head < queue.size && this.steps < limit; head += 1) {
      this.#swaps(head);
      const afterUnobserved = at(queue.data, head * queue.stride + unobservedWord) === 1;
      const coversMore = this.#hasUncovered(head);
      if (!afterUnobserved) this.#writes(head, coversMore);
      if (usesOptional) this.#optional(head, afterUnobserved, coversMore);
    }
    return this.#found;
  }

  /** Tries the open swaps that expect the current value. */
  #swaps(head: number): void {
    const queue = this.#queue;
    const open = this.#open;
    const value = at(queue.data, head * queue.stride + valueWord);
    this.#choiceCount = 0;
    for (let w = 0; w < open.words; w += 1) {
      const undone = ~at(queue.data, queue.done(head) + w);
      this.#choose(at(open.swapsFrom, value * open.words + w) & undone, w, value);
    }
    this.#tryChoices(head);
  }

  #writes(head: number, coversMore: boolean): void {
    const queue = this.#queue;
    const open = this.#open;
    const value = at(queue.data, head * queue.stride + valueWord);
    this.#choiceCount = 0;
    for (let w = 0; w < open.words; w += 1) {
      const undone = ~at(queue.data, queue.done(head) + w);
      this.#choose(at(open.writes, w) & undone, w, coversMore ? none : value);
    }
    this.#tryChoices(head);
  }

  /** Whether there are open writes that an overwrite would cover. */
  #hasUncovered(head: number): boolean {
    const queue = this.#queue;
    for (let w = 0; w < this.#open.words; w += 1) {
      const served = at(queue.data, queue.done(head) + w) | at(queue.data, queue.covered(head) + w);
      if ((at(this.#open.writes, w) & ~served) !== 0) return true;
    }
    return false;
  }

  /**
   * For each written value except `excluded`, keeps the operation in `slots` that returns first.
   */
  #choose(slots: number, word: number, excluded: number): void {
    for (let left = slots; left !== 0; left &= left - 1) {
      const j = at(this.#open.holder, 32 * word + (31 - Math.clz32(left & -left)));
      const to = at(this.#h.to, j);
      if (to === excluded) continue;
      let known = 0;
      while (known < this.#choiceCount && at(this.#h.to, at(this.#choices, known)) !== to)
        known += 1;
      if (known === this.#choiceCount) this.#choiceCount += 1;
      else if (j > at(this.#choices, known)) continue;
      this.#choices[known] = j;
    }
  }

  #tryChoices(head: number): void {
    // First try the target itself, and writers of the value that it needs.
    for (let c = 0; c < this.#choiceCount; c += 1) {
      const j = at(this.#choices, c);
      if (this.#enablesTarget(j)) this.#place(head, j, none);
    }
    for (let c = 0; c < this.#choiceCount; c += 1) {
      const j = at(this.#choices, c);
      if (!this.#enablesTarget(j)) this.#place(head, j, none);
    }
  }

  #enablesTarget(j: number): boolean {
    return j === this.#target || at(this.#h.to, j) === at(this.#h.from, this.#target);
  }

  #optional(head: number, afterUnobserved: boolean, coversMore: boolean): void {
    const { classEffect, classStart, register } = this.#p;
    if (register === undefined || classEffect.length === 0) return;
    const queue = this.#queue;
    const value = at(queue.data, head * queue.stride + valueWord);
    for (let k = 0; k < classEffect.length; k += 1) {
      const used = at(queue.data, queue.used(head) + k);
      if (used >= at(this.#called, k)) continue;
      const effect = at(classEffect, k);
      const from = at(register.from, effect);
      const to = at(register.to, effect);
      if (from === none ? afterUnobserved || (to === value && !coversMore) : from !== value)
        continue;
      if (this.#isOpen(head, from, to)) continue;
      this.#place(head, this.#h.required + at(classStart, k) + used, k);
    }
  }

  /** Whether a required operation with that effect is open and not done. */
  #isOpen(head: number, from: number, to: number): boolean {
    const { data } = this.#queue;
    const open = this.#open;
    const sets = from === none ? open.writesOf : open.swapsFrom;
    const start = (from === none ? to : from) * open.words;
    for (let w = 0; w < open.words; w += 1) {
      let slots = at(sets, start + w) & ~at(data, this.#queue.done(head) + w);
      for (; slots !== 0; slots &= slots - 1) {
        if (from === none) return true;
        const j = at(open.holder, 32 * w + (31 - Math.clz32(slots & -slots)));
        if (at(this.#h.to, j) === to) return true;
      }
    }
    return false;
  }

  /**
   * Linearizes operation i, of class k if it is optional, and records the resulting configuration.
   */
  #place(head: number, i: number, k: number): void {
    if (this.steps >= this.#limit) return;
    const scratch = this.#scratch;
    const open = this.#open;
    scratch.size = 0;
    const c = scratch.add(this.#queue, head);
    const { data } = scratch;
    const to = at(this.#h.to, i);
    const overwrites = at(this.#h.kind, i) === isWrite;
    if (k !== none) {
      data[scratch.used(c) + k] = at(data, scratch.used(c) + k) + 1;
    } else {
      const cell = scratch.done(c) + (at(this.#slot, i) >> 5);
      data[cell] = at(data, cell) | (1 << (at(this.#slot, i) & 31));
    }
    data[valueWord] = to;
    let isObserved = false;
    for (let w = 0; w < open.words; w += 1) {
      const done = at(data, scratch.done(c) + w);
      const seen = at(open.readsOf, to * open.words + w) & ~done;
      isObserved ||= seen !== 0;
      data[scratch.done(c) + w] = done | seen;
      const own = overwrites ? at(open.writes, w) : at(open.writesOf, to * open.words + w);
      const covered = scratch.covered(c) + w;
      data[covered] = (at(data, covered) | own) & ~done;
    }
    // A required swap is never redundant.
    const isUnobserved = (overwrites || k !== none) && !isObserved;
    data[unobservedWord] = isUnobserved ? 1 : 0;
    const isDone = this.#isTargetIn(scratch.done(c));
    // A newly covered target may return as it is, but the search also continues to linearize it.
    const isReached = isDone || (!this.#wasCovered && this.#isTargetIn(scratch.covered(c)));
    if (isUnobserved && !isReached && overwrites && !this.#hasSwap(to)) return;
    this.steps += 1;
    const shouldExpand = !isDone && !this.#isDominated();
    if (!isReached && !shouldExpand) return;
    data[trailWord] = this.#trail.add(at(data, trailWord), i, this.#time);
    if (isReached) {
      const slot = at(this.#slot, this.#target);
      const cost = this.cost(scratch, c, slot >> 5, 1 << (slot & 31), this.#costLimit);
      scratch.costs[c] = cost;
      if (cost < this.#costLimit) this.#found.add(scratch, c);
    }
    if (shouldExpand) this.#queue.add(scratch, c);
  }

  /** Whether the target is in the bitset at this offset. */
  #isTargetIn(set: number): boolean {
    const slot = at(this.#slot, this.#target);
    return (at(this.#scratch.data, set + (slot >> 5)) & (1 << (slot & 31))) !== 0;
  }

  /** Whether an open or optional swap expects this value. */
  #hasSwap(value: number): boolean {
    const { data } = this.#scratch;
    const open = this.#open;
    for (let w = 0; w < open.words; w += 1) {
      const undone = ~at(data, this.#scratch.done(0) + w);
      if ((at(open.swapsFrom, value * open.words + w) & undone) !== 0) return true;
    }
    const { classEffect, register } = this.#p;
    for (let k = 0; k < classEffect.length; k += 1) {
      if (register !== undefined && at(register.from, at(classEffect, k)) === value) {
        if (at(data, this.#scratch.used(0) + k) < at(this.#called, k)) return true;
      }
    }
    return false;
  }

  #isDominated(): boolean {
    const queue = this.#queue;
    const value = at(this.#scratch.data, valueWord);
    const afterUnobserved = at(this.#scratch.data, unobservedWord);
    for (let i = 0; i < queue.size; i += 1) {
      const start = i * queue.stride;
      if (at(queue.data, start + valueWord) !== value) continue;
      if (at(queue.data, start + unobservedWord) > afterUnobserved) continue;
      if (dominates(this.#open, queue, i, this.#scratch, 0)) return true;
    }
    return false;
  }

  /**
   * The heuristic cost, ignoring the returning operation's bit. A result of `limit` or more is only
   * a lower bound.
   */
  cost(
    list: Configurations,
    index: number,
    returningWord: number,
    returning: number,
    limit: number,
  ): number {
    const { data } = list;
    const open = this.#open;
    let cost = 0;
    for (let w = 0; w < open.words; w += 1) {
      const counted = w === returningWord ? ~returning : -1;
      const done = at(data, list.done(index) + w);
      const covered = at(data, list.covered(index) + w);
      const writes = at(open.writes, w) & counted;
      cost +=
        undoneCost * popCount((at(open.reads, w) | at(open.swaps, w)) & ~done & counted) +
        spentCost * popCount(writes & done) +
        uncoveredCost * popCount(writes & ~done & ~covered);
    }
    const used = list.used(index);
    for (let k = 0; k < this.#called.length; k += 1) {
      cost += at(data, used + k) * (this.#classCost[k] as number);
    }
    return cost < limit ? cost + deficitCost * this.#deficit(list, index) : cost;
  }

  /** By how much the open operations' demand for values exceeds the open writes of those values. */
  #deficit(list: Configurations, index: number): number {
    const { data } = list;
    const open = this.#open;
    const held = at(data, index * list.stride + valueWord);
    let missing = 0;
    for (let i = 0; i < open.wantedCount; i += 1) {
      const value = at(open.wanted, i);
      let needed = 0;
      let supplied = value === held ? 1 : 0;
      let reads = 0;
      for (let w = 0; w < open.words; w += 1) {
        const undone = ~at(data, list.done(index) + w);
        const cell = value * open.words + w;
        needed += popCount(at(open.swapsFrom, cell) & undone);
        supplied += popCount((at(open.writesOf, cell) | at(open.swapsTo, cell)) & undone);
        reads |= at(open.readsOf, cell) & undone;
      }
      if (needed === 0 && reads !== 0) needed = 1;
      if (needed > supplied) missing += needed - supplied;
    }
    return missing;
  }
}
