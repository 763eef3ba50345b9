/**
 * Beam search over a multi-field object. At each return, it keeps the few configurations that have
 * used, and will need, the fewest optional operations. At a dead end it retries from a checkpoint
 * with a wider beam. It is incomplete: it can find a witness, but never a violation.
 */

import { ints } from '../search/ints.ts';
import { Board, orderOf } from './board.ts';
import type { Access, Layout } from './layout.ts';
import { Lookahead } from './lookahead.ts';
import { Moves } from './moves.ts';
import { ConfigurationKey } from './position.ts';

/** The beam width: configurations kept per return. */
const initialWidth = 4;
const maxWidth = 1024;
const widening = 4;
/** Caps the expansions at a level where few configurations reach a later return. */
const expansionsPerWidth = 16;
const returnsPerCheckpoint = 32;
/** An estimate. */
const bytesPerNode = 100;

/** One step of a partial linearization, linked to its predecessor. */
interface Node {
  readonly before: Node | undefined;
  readonly length: number;
  /** A required operation, or `#count` plus a class of optional operations. */
  readonly choice: number;
  readonly way: readonly Access[];
  /** The optional operations used so far, plus a lower bound on those still needed. */
  readonly cost: number;
}

/** The cheapest path to each configuration; undefined once it has been expanded. */
type Level = Map<string, Node | undefined>;

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

export class FieldBeam {
  steps = 0;
  readonly #layout: Layout;
  readonly #count: number;
  readonly #lookaheads: readonly Lookahead[];
  readonly #moves: Moves;
  readonly #board: Board;
  readonly #position: ConfigurationKey;
  /** The steps currently applied to the board. */
  readonly #path: Node[] = [];
  /** The frontier, by the first operation that is not linearized. */
  #levels = new Map<number, Level>();
  #level = -1;
  /** For the current level: configurations found at later levels, and nodes expanded. */
  #successors = 0;
  #expansions = 0;
  #width = initialWidth;
  #checkpoints: { readonly level: number; readonly levels: ReadonlyMap<number, Level> }[] = [];
  /** Consecutive dead ends, and the furthest level at which one occurred. */
  #retries = 0;
  #stuckAt = -1;

  constructor(layout: Layout) {
    const { problem: p, fields, optional } = layout;
    this.#layout = layout;
    this.#count = p.required.length;
    this.#lookaheads = fields.map((field) => new Lookahead(field, field.problem.required.length));
    this.#moves = new Moves(p, layout, this.#lookaheads);
    this.#board = new Board(p, layout, this.#lookaheads, ints(optional.length).fill(1));
    this.#position = new ConfigurationKey(this.#lookaheads, this.#board);
    const start = { before: undefined, length: 0, choice: -1, way: [], cost: 0 };
    this.#settle(start, start);
  }

  get bytes(): number {
    return this.#lookaheads.reduce((all, { bytes }) => all + bytes, bytesPerNode * this.steps);
  }

  /**
   * Runs about this many steps. `failed`: the width or memory limit is reached. Throws OutOfTime.
   */
  run(steps: number, memoryLimitBytes: number): 'ok' | 'failed' | 'paused' {
    const until = this.steps + steps;
    while (this.steps < until) {
      if (this.#levels.has(this.#count)) return 'ok';
      if (this.bytes > memoryLimitBytes) return 'failed';
      const node = this.#next();
      if (node !== undefined) this.#expand(node);
      else if (!this.#nextLevel() && !this.#widenAndRetry()) return 'failed';
    }
    return 'paused';
  }

  /** After `ok`: indices in `operations`. */
  order(): Int32Array {
    const [end] = this.#levels.get(this.#count)?.values() ?? [];
    this.#goTo(end as Node);
    return orderOf(this.#board);
  }

  /** The cheapest unexpanded node of this level; undefined once the level's quota is used. */
  #next(): Node | undefined {
    if (this.#successors >= this.#width || this.#expansions >= expansionsPerWidth * this.#width)
      return undefined;
    const level = this.#levels.get(this.#level) ?? new Map<string, undefined>();
    let best: readonly [string, Node] | undefined;
    for (const [key, node] of level) {
      if (node !== undefined && node.cost < (best?.[1].cost ?? Infinity)) best = [key, node];
    }
    if (best === undefined) return undefined;
    level.set(best[0], undefined);
    this.#expansions += 1;
    return best[1];
  }

  /** Returns false if the frontier is empty. */
  #nextLevel(): boolean {
    this.#levels.delete(this.#level);
    if (this.#levels.size === 0) return false;
    this.#begin(Math.min(...this.#levels.keys()));
    if (
      this.#level <
      (this.#checkpoints.at(-1)?.level ?? -returnsPerCheckpoint) + returnsPerCheckpoint
    )
      return true;
    this.#checkpoints.push({ level: this.#level, levels: copyOf(this.#levels) });
    if (this.#level > this.#stuckAt + returnsPerCheckpoint) {
      this.#retries = 0;
      this.#width = initialWidth;
    }
    return true;
  }

  #begin(level: number): void {
    this.#level = level;
    this.#successors = 0;
    this.#expansions = 0;
  }

  /** Backs up twice as far each time. Returns false beyond the maximum width. */
  #widenAndRetry(): boolean {
    this.#width *= widening;
    this.#retries += 1;
    this.#stuckAt = Math.max(this.#stuckAt, this.#level);
    const to = Math.max(0, this.#checkpoints.length - 2 ** this.#retries);
    const checkpoint = this.#checkpoints[to];
    if (checkpoint === undefined || this.#width > maxWidth) return false;
    this.#checkpoints = this.#checkpoints.slice(0, to + 1);
    this.#levels = copyOf(checkpoint.levels);
    this.#begin(checkpoint.level);
    return true;
  }

  /** Adds the board's configuration to the frontier, unless it has a cheaper path. */
  #record(node: Node): void {
    const { first } = this.#board.window;
    this.#position.update();
    const key = this.#position.words.join();
    const level = this.#levels.get(first) ?? new Map<string, Node | undefined>();
    const isNew = !level.has(key);
    if (isNew && first > this.#level) this.#successors += 1;
    if (isNew || node.cost < (level.get(key)?.cost ?? -Infinity)) level.set(key, node);
    this.#levels.set(first, level);
  }

  #goTo(node: Node): void {
    const ahead: Node[] = [];
    let one: Node | undefined = node;
    while (one !== undefined && one.length > 0 && this.#path[one.length - 1] !== one) {
      ahead.push(one);
      one = one.before;
    }
    while (this.#path.length > (one?.length ?? 0)) this.#undo();
    for (const step of ahead.reverse()) this.#step(step);
  }

  #step(node: Node): void {
    if (node.choice < this.#count) this.#board.place(node.choice, node.way);
    else this.#board.use(node.choice - this.#count);
    this.#path.push(node);
  }

  #undo(): void {
    this.#board.undo();
    this.#path.pop();
  }

  #expand(node: Node): void {
    const board = this.#board;
    this.#goTo(node);
    for (const j of this.#moves.required(board))
      this.#try(node, j, this.#layout.required[j]?.[0] ?? []);
    for (const k of this.#moves.optional(board)) {
      this.#try(node, this.#count + k, this.#layout.optional[k] ?? []);
    }
  }

  #try(from: Node, choice: number, way: readonly Access[]): void {
    this.#settle(from, this.#after(from, choice, way));
  }

  /** Linearizes all enabled read-only operations, records the result, and undoes back to `from`. */
  #settle(from: Node, to: Node | undefined): void {
    let node = to;
    while (node !== undefined) {
      const now = this.#moves.readonlyNow(this.#board);
      if (now === undefined) break;
      node = this.#after(node, now.j, now.way);
    }
    if (node !== undefined) this.#record(node);
    while (this.#path.length > from.length) this.#undo();
  }

  /** Applies a step. Undefined if it is pruned. */
  #after(before: Node, choice: number, way: readonly Access[]): Node | undefined {
    const board = this.#board;
    this.#layout.problem.tick();
    const needed = sum(board.costsBefore(way));
    const isOptional = choice >= this.#count;
    this.steps += 1;
    const unscored = { before, length: before.length + 1, choice, way, cost: 0 };
    this.#step(unscored);
    const more = sum(board.costs()) - needed;
    if (more === Infinity) return undefined;
    const isUnpromising = isOptional && more >= 0 && this.#moves.isOpaque(choice - this.#count);
    // An optional step that lowers no estimate is tried only after a dead end, since estimates can
    // be wrong.
    if (isUnpromising && this.#width === initialWidth) return undefined;
    const node = { ...unscored, cost: before.cost + more + (isOptional ? 1 : 0) };
    this.#path[this.#path.length - 1] = node;
    return node;
  }
}

const copyOf = (levels: ReadonlyMap<number, Level>): Map<number, Level> =>
  new Map(Array.from(levels, ([first, level]) => [first, new Map(level)]));
