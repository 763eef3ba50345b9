/**
 * The mutable configuration of a field search, with undo: the operations linearized (placed) so
 * far, and each field's state.
 */

import { at, copied, ints } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import { Supply } from '../search/supply.ts';
import { impossible } from '../search/transitions.ts';
import { Window } from '../search/window.ts';
import type { Layout, Touch } from './layout.ts';
import type { Outlook } from './outlook.ts';

/** The undo record of one field. */
interface Change {
  readonly touch: Touch;
  readonly state: number;
  readonly mark: number;
  readonly first: number;
}

/** A step and its undo record. */
interface Step {
  /** A required operation, or the number of required operations plus a class of optional ones. */
  readonly choice: number;
  /** Index in the operations of the problem. */
  readonly operation: number;
  readonly mark: number;
  readonly first: number;
  readonly overdrew: boolean;
  readonly changes: readonly Change[];
}

export class Board {
  readonly window: Window;
  readonly supply: Supply;
  /** The state id of each field. */
  readonly held: Int32Array;
  readonly steps: Step[] = [];
  readonly #p: Problem<unknown, unknown, unknown>;
  readonly #layout: Layout;
  readonly #outlooks: readonly Outlook[];

  /** Starts with nothing linearized, as the lookaheads must too. For `counted`, see `Supply`. */
  constructor(
    p: Problem<unknown, unknown, unknown>,
    layout: Layout,
    outlooks: readonly Outlook[],
    counted: Int32Array,
  ) {
    this.#p = p;
    this.#layout = layout;
    this.#outlooks = outlooks;
    this.window = new Window(p);
    this.supply = new Supply(p, counted);
    this.held = copied(layout.fields.map(({ transitions }) => transitions.initial()));
  }

  /** Whether all these field accesses are legal in the current state. */
  isPossible(way: readonly Touch[]): boolean {
    return way.every((touch) => this.next(touch) !== impossible);
  }

  /** Whether a legal access changes its field. */
  changes(touch: Touch): boolean {
    return this.next(touch) !== at(this.held, touch.field);
  }

  /** The field's state after the access, or `impossible`. */
  next({ field, effect }: Touch): number {
    const { transitions } = this.#layout.fields[field] as Layout['fields'][number];
    return transitions.next(at(this.held, field), effect);
  }

  /** Linearizes an open required operation, whose accesses must be legal. */
  place(j: number, way: readonly Touch[]): void {
    const { mark, first } = this.window;
    const changes = way.map((touch) => this.#change(touch));
    this.window.place(j);
    const operation = at(this.#p.required, j);
    this.steps.push({ choice: j, operation, mark, first, overdrew: false, changes });
  }

  /** Linearizes an optional operation of class k, which must be legal. */
  use(k: number): void {
    const { mark, first, count, deadline } = this.window;
    const operation = this.supply.nextOperation(k);
    const overdrew = this.supply.use(k, deadline);
    const changes = (this.#layout.optional[k] ?? []).map((touch) => this.#change(touch));
    this.steps.push({ choice: count + k, operation, mark, first, overdrew, changes });
  }

  /** Whether the latest step used more optional operations than its class has. */
  get hasOverdrawn(): boolean {
    return (this.steps[this.steps.length - 1] as Step).overdrew;
  }

  /**
   * For each field that the latest step accessed: the fewest optional operations needed to
   * linearize the rest of its history, or Infinity if that is impossible.
   */
  costs(): readonly number[] {
    const { changes } = this.steps[this.steps.length - 1] as Step;
    return changes.map(({ touch, state }) => {
      const hasChanged = state !== at(this.held, touch.field);
      if (hasChanged && (this.#outlooks[touch.field] as Outlook).isMissed(state)) return Infinity;
      return this.#costOf(touch.field);
    });
  }

  /** The same costs, before a step with these accesses. */
  costsBefore(way: readonly Touch[]): readonly number[] {
    return way.map(({ field }) => this.#costOf(field));
  }

  #costOf(field: number): number {
    return (this.#outlooks[field] as Outlook).cost(at(this.held, field));
  }

  takeBack(): void {
    const { choice, mark, first, overdrew, changes } = this.steps.pop() as Step;
    const { count } = this.window;
    if (choice < count) this.window.unplace(choice, mark, first);
    else this.supply.unuse(choice - count, overdrew);
    for (const { touch, state, ...before } of changes) {
      this.held[touch.field] = state;
      if (touch.place < 0) continue;
      (this.#outlooks[touch.field] as Outlook).window.unplace(
        touch.place,
        before.mark,
        before.first,
      );
    }
  }

  #change(touch: Touch): Change {
    const { window } = this.#outlooks[touch.field] as Outlook;
    const { mark, first } = window;
    const state = at(this.held, touch.field);
    this.held[touch.field] = this.next(touch);
    if (touch.place >= 0) window.place(touch.place);
    return { touch, state, mark, first };
  }
}

/** The operations of the steps, in order. */
export const orderOf = ({ steps }: Pick<Board, 'steps'>): Int32Array =>
  steps.reduce((order, { operation }, i) => {
    order[i] = operation;
    return order;
  }, ints(steps.length));
