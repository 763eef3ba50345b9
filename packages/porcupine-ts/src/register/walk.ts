/**
 * Beam search for a register with repeated values. It walks through the events and keeps a few
 * configurations (see `configurations.ts`).
 *
 * Linearization is just in time: writes are applied only when a returning operation needs them, and
 * reads of the current value immediately. If the beam runs empty, it retries from a checkpoint with
 * a wider one. It is incomplete: it can find a witness, but never a violation.
 */

import type { Operation } from '../operation.ts';
import { at, ints } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import { slots } from '../search/slots.ts';
import { Configurations, dominates, trailWord, valueWord } from './configurations.ts';
import { Expansion } from './expansion.ts';
import { Open } from './open.ts';
import { Trail } from './trail.ts';
import {
  isRead,
  isWrite,
  none,
  operationsPerCheck,
  type RegisterHistory,
  registerHistory,
} from './view.ts';

/** The beam width: initially, above which the search counts as hard, and at most. */
const initialWidth = 3;
const hardWidth = 512;
const maxWidth = 4096;
const growth = 3;
/** The beam's memory limit, which is exceeded only to reach `hardWidth`. */
const maxWords = 2 ** 19;
/** The expansion limit per configuration grows with the width. It is lower for a covered write. */
const triesPerKept = 1;
const minTries = 12;
const maxTries = 256;
/** Partial linearizations reported at a dead end. */
const maxOrders = 8;
const shareIfCovered = 0.1;
/** The search counts as hard after this many steps, and gives up after a multiple of them. */
const stepsPerOperation = 100;
const minSteps = 20_000;
const giveUpFactor = 4;
const eventsPerCheckpoint = 24;
/** Bounds how far it can back up. Each retry backs up twice as far. */
const checkpointsKept = 32;

const isCall = 0;
const isReturn = 1;
const isOptional = 2;

/** Pooled, because a long history needs very many. */
class Checkpoint {
  event = 0;
  trailLength = 0;
  readonly open: Int32Array;
  readonly called: Int32Array;
  readonly configurations: Configurations;

  constructor(slots: number, words: number, classes: number) {
    this.open = ints(slots);
    this.called = ints(classes);
    this.configurations = new Configurations(words, classes);
  }
}

/** The event at each position, as 4 * (operation or class) + kind, or `none`. */
function eventsOf(p: Problem<unknown, unknown, unknown>): Int32Array {
  let last = p.return.length === 0 ? -1 : at(p.return, p.return.length - 1);
  for (const call of p.optionalCall) last = Math.max(last, call);
  const all = ints(last + 1).fill(none);
  p.checkBudget();
  for (let j = 0; j < p.call.length; j += 1) {
    if (j % operationsPerCheck === 0) p.checkBudget();
    all[at(p.call, j)] = 4 * j + isCall;
    all[at(p.return, j)] = 4 * j + isReturn;
  }
  for (let k = 0; k < p.classEffect.length; k += 1) {
    for (let i = at(p.classStart, k); i < at(p.classStart, k + 1); i += 1) {
      all[at(p.optionalCall, i)] = 4 * k + isOptional;
    }
  }
  return all;
}

export class Walk {
  steps = 0;
  readonly #tick: () => void;
  readonly #h: RegisterHistory;
  readonly #events: Int32Array;
  readonly #slot: Int32Array;
  readonly #open: Open;
  readonly #trail = new Trail();
  readonly #expansion: Expansion;
  /** Per class: optional operations called so far. */
  readonly #called: Int32Array;
  #beam: Configurations;
  #next: Configurations;
  /** The entry of `#next` to evict once it is full. */
  #worst = 0;
  #event = 0;
  #width = initialWidth;
  readonly #maxWidth: number;
  /** Whether the width has exceeded `hardWidth`. */
  isHard = false;
  readonly #checkpoints: Checkpoint[] = [];
  readonly #checkpointPool: Checkpoint[] = [];
  #stuckAt = -1;
  #retries = 0;

  constructor(p: Problem<unknown, unknown, unknown>, h: RegisterHistory) {
    this.#tick = p.tick;
    this.#h = h;
    this.#events = eventsOf(p);
    const { slot, count } = slots(p);
    this.#slot = slot;
    this.#open = new Open(h, slot, count);
    const classes = p.classEffect.length;
    this.#called = ints(classes);
    this.#beam = new Configurations(this.#open.words, classes);
    const most = Math.floor(maxWords / this.#beam.stride);
    this.#maxWidth = Math.max(hardWidth, Math.min(maxWidth, most));
    this.#next = new Configurations(this.#open.words, classes);
    this.#expansion = new Expansion(p, h, slot, this.#open, this.#called, this.#trail);
    this.#beam.add(this.#beam, 0);
    this.#beam.data[valueWord] = at(h.to, h.count);
    this.#beam.data[trailWord] = none;
  }

  /** Runs about this many steps. `failed`: the maximum width was not enough. */
  run(steps: number): 'ok' | 'failed' | 'paused' {
    const until = this.steps + steps;
    while (this.#event < this.#events.length) {
      if (this.steps >= until) return 'paused';
      if (this.#event % eventsPerCheckpoint === 0) this.#saveCheckpoint();
      this.steps += 1;
      const event = at(this.#events, this.#event);
      const what = event & 3;
      if (what === isOptional) this.#called[event >> 2] = at(this.#called, event >> 2) + 1;
      else if (what === isCall) this.#call(event >> 2);
      else if (what === isReturn && !this.#return(event >> 2) && !this.#widenAndRetry())
        return 'failed';
      this.#event += 1;
    }
    return 'ok';
  }

  /** After `ok`: the linearization; undefined if it cannot be reconstructed. */
  order(): Int32Array | undefined {
    return this.#trail.order(at(this.#beam.data, trailWord), this.#h, this.#h.required);
  }

  /**
   * After `failed`: the operation that could not return, and linearizations of everything that
   * returned before it.
   */
  stopped(): { readonly blocked: number; readonly orders: readonly Int32Array[] } {
    const blocked = at(this.#events, this.#event) >> 2;
    const orders: Int32Array[] = [];
    for (let i = 0; i < this.#beam.size && orders.length < maxOrders; i += 1) {
      const last = at(this.#beam.data, i * this.#beam.stride + trailWord);
      const order = this.#trail.order(last, this.#h, blocked);
      if (order !== undefined) orders.push(order);
    }
    return { blocked, orders };
  }

  #call(j: number): void {
    const { kind, from, to } = this.#h;
    this.#open.toggle(j);
    if (at(kind, j) !== isRead && at(kind, j) !== isWrite) return;
    const value = at(kind, j) === isRead ? at(from, j) : at(to, j);
    const beam = this.#beam;
    const word = at(this.#slot, j) >> 5;
    const bit = 1 << (at(this.#slot, j) & 31);
    for (let i = 0; i < beam.size; i += 1) {
      if (at(beam.data, i * beam.stride + valueWord) !== value) continue;
      const cell = (at(kind, j) === isRead ? beam.done(i) : beam.covered(i)) + word;
      beam.data[cell] = at(beam.data, cell) | bit;
    }
  }

  /** False if no configuration is left. */
  #return(j: number): boolean {
    const beam = this.#beam;
    const word = at(this.#slot, j) >> 5;
    const bit = 1 << (at(this.#slot, j) & 31);
    const next = this.#next;
    next.size = 0;
    let isAllDone = true;
    for (let i = 0; i < beam.size && isAllDone; i += 1) {
      // A covered write does not count: this is the last chance to linearize it.
      isAllDone = (at(beam.data, beam.done(i) + word) & bit) !== 0;
    }
    if (isAllDone) {
      this.#clear(beam, word, ~bit);
      this.#open.toggle(j);
      return true;
    }
    for (let i = 0; i < beam.size; i += 1) {
      const served = at(beam.data, beam.done(i) + word) | at(beam.data, beam.covered(i) + word);
      if ((served & bit) === 0) continue;
      beam.costs[i] = this.#expansion.cost(beam, i, word, bit, Infinity);
      this.#keep(beam, i);
    }
    const usesOptional = this.#width > initialWidth;
    this.#expand(j, word, bit, usesOptional);
    if (next.size === 0 && !usesOptional) this.#expand(j, word, bit, true);
    if (next.size === 0) return false;
    this.#open.toggle(j);
    this.#clear(next, word, ~bit);
    this.#beam = next;
    this.#next = beam;
    return true;
  }

  #expand(j: number, word: number, bit: number, usesOptional: boolean): void {
    const beam = this.#beam;
    const full = Math.min(triesPerKept * this.#width + minTries, maxTries);
    for (let i = 0; i < beam.size; i += 1) {
      if ((at(beam.data, beam.done(i) + word) & bit) !== 0) continue;
      const isCovered = (at(beam.data, beam.covered(i) + word) & bit) !== 0;
      this.#tick();
      const found = this.#expansion.run(beam, i, j, this.#event, {
        limit: isCovered ? Math.ceil(full * shareIfCovered) : full,
        costLimit: this.#costLimit(),
        usesOptional,
      });
      this.steps += this.#expansion.steps;
      for (let k = 0; k < found.size; k += 1) this.#keep(found, k);
    }
  }

  #clear(list: Configurations, word: number, mask: number): void {
    const { data } = list;
    for (let i = 0; i < list.size; i += 1) {
      data[list.done(i) + word] = at(data, list.done(i) + word) & mask;
      data[list.covered(i) + word] = at(data, list.covered(i) + word) & mask;
    }
  }

  /** Only cheaper configurations can enter the next beam. */
  #costLimit(): number {
    return this.#next.size < this.#width ? Infinity : (this.#next.costs[this.#worst] as number);
  }

  /** Adds a configuration to the next beam, unless it is dominated or too costly. */
  #keep(from: Configurations, index: number): void {
    const next = this.#next;
    const cost = from.costs[index] as number;
    if (cost >= this.#costLimit()) return;
    const value = at(from.data, index * from.stride + valueWord);
    for (let i = 0; i < next.size; i += 1) {
      if (at(next.data, i * next.stride + valueWord) !== value) continue;
      const other = next.costs[i] as number;
      if (other <= cost && dominates(this.#open, next, i, from, index)) return;
      if (cost <= other && dominates(this.#open, from, index, next, i)) {
        next.remove(i);
        i -= 1;
      }
    }
    if (next.size < this.#width) next.add(from, index);
    else next.replace(this.#worst, from, index);
    if (next.size === this.#width) this.#worst = next.worst();
  }

  #saveCheckpoint(): void {
    if (this.#checkpoints.length === 2 * checkpointsKept) {
      this.#checkpointPool.push(...this.#checkpoints.splice(0, checkpointsKept));
    }
    const open = this.#open;
    const checkpoint =
      this.#checkpointPool.pop() ??
      new Checkpoint(open.holder.length, open.words, this.#called.length);
    checkpoint.event = this.#event;
    checkpoint.trailLength = this.#trail.length;
    checkpoint.open.set(open.holder);
    checkpoint.called.set(this.#called);
    checkpoint.configurations.copyFrom(this.#beam);
    this.#checkpoints.push(checkpoint);
    if (this.#event > this.#stuckAt + eventsPerCheckpoint && this.#retries > 0) {
      this.#retries = 0;
      this.#width = initialWidth;
    }
  }

  /** Returns false beyond the maximum width. */
  #widenAndRetry(): boolean {
    this.#width *= growth;
    if (this.#width > this.#maxWidth) return false;
    if (this.#width > hardWidth) this.isHard = true;
    this.#retries += 1;
    this.#stuckAt = Math.max(this.#stuckAt, this.#event);
    const to = Math.max(0, this.#checkpoints.length - 2 ** this.#retries);
    const checkpoint = this.#checkpoints[to] as Checkpoint;
    this.#event = checkpoint.event - 1;
    this.#trail.truncate(checkpoint.trailLength);
    this.#open.restore(checkpoint.open);
    this.#called.set(checkpoint.called);
    this.#beam.copyFrom(checkpoint.configurations);
    this.#checkpointPool.push(...this.#checkpoints.splice(to));
    return true;
  }
}

/** Wraps a `Walk` with a step limit, and verifies its witness. */
export class Walker<State, Input, Output> {
  readonly #p: Problem<State, Input, Output>;
  readonly #h: RegisterHistory;
  readonly #walk: Walk;
  readonly #easySteps: number;

  constructor(p: Problem<State, Input, Output>, h: RegisterHistory) {
    this.#p = p;
    this.#h = h;
    this.#walk = new Walk(p, h);
    this.#easySteps = stepsPerOperation * p.required.length + minSteps;
  }

  /** Whether the general search should get turns too. */
  get isHard(): boolean {
    return this.#walk.isHard || this.steps > this.#easySteps;
  }

  get steps(): number {
    return this.#walk.steps;
  }

  /**
   * Runs about this many steps. Returns a witness, `paused`, or `failed`, which is inconclusive.
   */
  run(steps: number): readonly Operation<Input, Output>[] | 'failed' | 'paused' {
    const end = this.#walk.run(steps);
    if (end === 'paused') return this.steps < giveUpFactor * this.#easySteps ? 'paused' : 'failed';
    const order = end === 'ok' ? this.#walk.order() : undefined;
    if (order === undefined) return 'failed';
    const { optional, required } = this.#p;
    const count = required.length;
    const isPlaced = ints(count + optional.length);
    this.#p.checkBudget();
    for (const i of order) {
      if (isPlaced[i] === 1) return 'failed';
      isPlaced[i] = 1;
    }
    // Verifying the witness is cheap, so always do it.
    const missing = isPlaced.indexOf(0);
    const isComplete = missing === -1 || missing >= count;
    if (!isComplete || !this.#isAccepted(order)) return 'failed';
    this.#p.checkBudget();
    return this.#operations(order);
  }

  /**
   * Linearizations of everything that returned before `blocked`; empty unless the walk fails
   * exactly there.
   */
  before(
    blocked: Operation<Input, Output>,
    steps: number,
  ): readonly (readonly Operation<Input, Output>[])[] {
    if (this.#walk.run(steps) !== 'failed') return [];
    const stopped = this.#walk.stopped();
    if (this.#p.operations[at(this.#p.required, stopped.blocked)] !== blocked) return [];
    return stopped.orders
      .filter((order) => this.#isAccepted(order))
      .map((order) => this.#operations(order));
  }

  #operations(order: Int32Array): readonly Operation<Input, Output>[] {
    const { operations, optional, required } = this.#p;
    const { length } = required;
    const ordered: Operation<Input, Output>[] = [];
    for (const i of order) {
      const index = i < length ? at(required, i) : at(optional, i - length);
      ordered.push(operations[index] as Operation<Input, Output>);
    }
    return ordered;
  }

  /** Whether the order respects register semantics and real time. */
  #isAccepted(order: Int32Array): boolean {
    const { from, to, call, return: returned, count } = this.#h;
    let held = at(to, count);
    let lastCall = -1;
    for (let n = 0; n < order.length; n += 1) {
      if (n % operationsPerCheck === 0) this.#p.checkBudget();
      const i = at(order, n);
      if (at(returned, i) < lastCall) return false;
      lastCall = Math.max(lastCall, at(call, i));
      if (at(from, i) !== none && at(from, i) !== held) return false;
      if (at(to, i) !== none) held = at(to, i);
    }
    return true;
  }
}

/** `undefined` if the partition is not a register. */
export function walker<State, Input, Output>(
  p: Problem<State, Input, Output>,
): Walker<State, Input, Output> | undefined {
  const h = registerHistory(p);
  return h === undefined ? undefined : new Walker(p, h);
}
