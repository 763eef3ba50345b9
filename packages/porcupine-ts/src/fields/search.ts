/**
 * A complete depth-first search over a multi-field object, for histories with many indeterminate
 * (optional) operations.
 *
 * - A step is pruned if some field alone can no longer be linearized (`lookahead.ts`).
 * - An optional operation is used only if it writes a value that is needed next (`moves.ts`).
 * - A legal read-only operation is linearized immediately.
 * - Equivalent optional operations start with an unlimited supply (`search/supply.ts`).
 */

import { at, ints } from '../search/ints.ts';
import type { Progress } from '../search/search.ts';
import { Board, orderOf } from './board.ts';
import type { Access, Layout } from './layout.ts';
import { Lookahead } from './lookahead.ts';
import { Moves } from './moves.ts';
import { Visited } from './visited.ts';

/** The penalty for using more operations of a class than it has. */
const overdrawnCost = 1000;

/** The candidate moves of one configuration. */
interface Frame {
  /** A required operation, or the number of required operations plus an optional class. */
  readonly choices: number[];
  tried: number;
  hasOptional: boolean;
}

const forcedFrame = (): Frame => ({ choices: [], tried: 0, hasOptional: true });

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

export class FieldSearch {
  steps = 0;
  readonly #p: Layout['problem'];
  readonly #layout: Layout;
  readonly #lookaheads: readonly Lookahead[];
  readonly #moves: Moves;
  readonly #counted: Int32Array;
  /** The number of required operations to linearize. */
  readonly #until: number;
  #board: Board;
  #visited: Visited;
  #frames: Frame[] = [];
  #isEntering = true;
  /** Whether optional moves that lower no field's cost are tried, and whether any were skipped. */
  #isExhaustive = false;
  #hasPruned = false;

  /**
   * Linearizes the first `until` required operations by return; the order may include later ones.
   */
  constructor(layout: Layout, until = layout.problem.required.length) {
    this.#p = layout.problem;
    this.#layout = layout;
    this.#until = until;
    this.#lookaheads = layout.fields.map((field) => {
      const { required } = field.problem;
      const last = required.findIndex((i) => at(layout.rank, field.origin[i] as number) >= until);
      return new Lookahead(field, last < 0 ? required.length : last);
    });
    this.#moves = new Moves(this.#p, layout, this.#lookaheads);
    this.#counted = ints(layout.optional.length);
    // An unlimited supply of these could generate infinitely many states.
    for (const k of this.#moves.opaqueClasses) this.#counted[k] = 1;
    this.#board = this.#newBoard();
    this.#visited = new Visited(this.#layout, this.#lookaheads, this.#board);
  }

  get bytes(): number {
    return this.#lookaheads.reduce((sum, { bytes }) => sum + bytes, this.#visited.bytes);
  }

  /** Runs this many steps. Throws OutOfTime and the model's exceptions. */
  run(steps: number, memoryLimitBytes: number): Progress {
    const end = this.steps + steps;
    if (this.bytes > memoryLimitBytes) this.#visited.evict();
    while (this.steps < end) {
      this.steps += 1;
      this.#p.tick();
      const got = this.#isEntering ? this.#enter() : this.#proceed();
      if (got !== 'paused') return got;
    }
    return 'paused';
  }

  /** After `ok`: indices in `operations`. */
  order(): Int32Array {
    return orderOf(this.#board);
  }

  #enter(): Progress {
    const board = this.#board;
    if (board.steps.length === 0 && !this.#isEveryFieldFeasible()) return 'illegal';
    if (board.window.first >= this.#until) {
      if (!board.supply.overdrawn) return 'ok';
      this.#refine(board.supply.overdrawnClasses());
      return 'paused';
    }
    const now = this.#moves.readonlyNow(board);
    if (now !== undefined) {
      board.place(now.j, now.way);
      this.#frames.push(forcedFrame());
      return 'paused';
    }
    this.#isEntering = false;
    if (this.#visited.covers()) return this.#backtrack();
    const choices = this.#moves.required(board);
    this.#frames.push({ choices: this.#sorted(choices), tried: 0, hasOptional: false });
    return 'paused';
  }

  #isEveryFieldFeasible(): boolean {
    return this.#lookaheads.every(
      (lookahead, i) => lookahead.cost(at(this.#board.states, i)) < Infinity,
    );
  }

  #proceed(): Progress {
    const frame = this.#frames[this.#frames.length - 1];
    if (frame === undefined) return this.#exhausted();
    const board = this.#board;
    const { count } = board.window;
    if (frame.tried === frame.choices.length) {
      if (frame.hasOptional) {
        this.#frames.pop();
        return this.#backtrack();
      }
      frame.hasOptional = true;
      const optional = this.#moves.optional(board).map((k) => count + k);
      for (const choice of this.#sorted(optional)) frame.choices.push(choice);
      return 'paused';
    }
    const choice = frame.choices[frame.tried] as number;
    frame.tried += 1;
    this.#step(choice);
    this.#isEntering = true;
    return 'paused';
  }

  #step(choice: number): void {
    const { count } = this.#board.window;
    if (choice < count) this.#board.place(choice, this.#wayOf(choice));
    else this.#board.use(choice - count);
  }

  #wayOf(choice: number): readonly Access[] {
    const { count } = this.#board.window;
    const { required, optional } = this.#layout;
    return (choice < count ? required[choice]?.[0] : optional[choice - count]) ?? [];
  }

  /** Drops the infeasible moves, and sorts the rest by cost. */
  #sorted(choices: readonly number[]): number[] {
    const rated = choices.map((choice) => ({ choice, cost: this.#costOf(choice) }));
    return rated
      .filter(({ cost }) => cost < Infinity)
      .sort((a, b) => a.cost - b.cost)
      .map(({ choice }) => choice);
  }

  /** The change in the number of optional operations still needed; Infinity prunes the move. */
  #costOf(choice: number): number {
    const board = this.#board;
    const before = board.costsBefore(this.#wayOf(choice));
    this.#step(choice);
    const after = board.costs();
    const overdrawn = board.hasOverdrawn ? overdrawnCost : 0;
    board.undo();
    const cost = sum(after) - sum(before);
    const k = choice - board.window.count;
    const isUnpromising = k >= 0 && this.#moves.isOpaque(k) && !this.#isExhaustive;
    if (
      cost === Infinity ||
      !isUnpromising ||
      after.some((one, i) => one < (before[i] as number))
    ) {
      return cost + overdrawn;
    }
    this.#hasPruned = true;
    return Infinity;
  }

  #backtrack(): Progress {
    if (this.#frames.length === 0) return this.#exhausted();
    this.#board.undo();
    return 'paused';
  }

  /** If the heuristic skipped moves, restarts without it before concluding `illegal`. */
  #exhausted(): Progress {
    if (!this.#hasPruned) return 'illegal';
    this.#isExhaustive = true;
    this.#hasPruned = false;
    this.#refine([]);
    return 'paused';
  }

  /** Restarts, with the supply of these classes limited too. */
  #refine(overdrawn: readonly number[]): void {
    for (const k of overdrawn) this.#counted[k] = 1;
    while (this.#board.steps.length > 0) this.#board.undo();
    this.#board = this.#newBoard();
    this.#visited = new Visited(this.#layout, this.#lookaheads, this.#board);
    this.#frames = [];
    this.#isEntering = true;
  }

  #newBoard(): Board {
    return new Board(this.#p, this.#layout, this.#lookaheads, this.#counted);
  }
}
