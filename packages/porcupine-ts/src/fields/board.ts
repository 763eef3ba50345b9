/**
 * The mutable configuration of a field search, with undo: the operations linearized (placed) so
 * far, and each field's state.
 */

import { at, copied, ints } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import { Supply } from '../search/supply.ts';
import { impossible } from '../search/transitions.ts';
import { Window } from '../search/window.ts';
import type { Access, Layout } from './layout.ts';
import type { Lookahead } from './lookahead.ts';

/** The undo record of one field. */
interface Change {
  readonly access: Access;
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
  readonly states: Int32Array;
  readonly steps: Step[] = [];
  readonly #p: Problem<unknown, unknown, unknown>;
  readonly #layout: Layout;
  readonly #lookaheads: readonly Lookahead[];

  /** Starts with nothing linearized, as the lookaheads must too. For `counted`, see `Supply`. */
  constructor(
    p: Problem<unknown, unknown, unknown>,
    layout: Layout,
    lookaheads: readonly Lookahead[],
    counted: Int32Array,
  ) {
    this.#p = p;
    this.#layout = layout;
    this.#lookaheads = lookaheads;
    this.window = new Window(p);
    this.supply = new Supply(p, counted);
    this.states = copied(layout.fields.map(({ transitions }) => transitions.initial()));
  }

  /** Whether all these field accesses are legal in the current state. */
  isPossible(way: readonly Access[]): boolean {
    return way.every((access) => this.next(access) !== impossible);
  }

  /** Whether a legal access changes its field. */
  changes(access: Access): boolean {
    return this.next(access) !== at(this.states, access.field);
  }

  /** The field's state after the access, or `impossible`. */
  next({ field, effect }: Access): number {
    const { transitions } = this.#layout.fields[field] as Layout['fields'][number];
    return transitions.next(at(this.states, field), effect);
  }

  /** Linearizes an open required operation, whose accesses must be legal. */
  place(j: number, way: readonly Access[]): void {
    const { mark, first } = this.window;
    const changes = way.map((access) => this.#change(access));
    this.window.place(j);
    const operation = at(this.#p.required, j);
    this.steps.push({ choice: j, operation, mark, first, overdrew: false, changes });
  }

  /** Linearizes an optional operation of class k, which must be legal. */
  use(k: number): void {
    const { mark, first, count, deadline } = this.window;
    const operation = this.supply.nextOperation(k);
    const overdrew = this.supply.use(k, deadline);
    const changes = (this.#layout.optional[k] ?? []).map((access) => this.#change(access));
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
    return changes.map(({ access, state }) => {
      const hasChanged = state !== at(this.states, access.field);
      if (hasChanged && (this.#lookaheads[access.field] as Lookahead).isStillNeeded(state))
        return Infinity;
      return this.#costOf(access.field);
    });
  }

  /** The same costs, before a step with these accesses. */
  costsBefore(way: readonly Access[]): readonly number[] {
    return way.map(({ field }) => this.#costOf(field));
  }

  #costOf(field: number): number {
    return (this.#lookaheads[field] as Lookahead).cost(at(this.states, field));
  }

  undo(): void {
    const { choice, mark, first, overdrew, changes } = this.steps.pop() as Step;
    const { count } = this.window;
    if (choice < count) this.window.unplace(choice, mark, first);
    else this.supply.unuse(choice - count, overdrew);
    for (const { access, state, ...before } of changes) {
      this.states[access.field] = state;
      if (access.requiredIndex < 0) continue;
      (this.#lookaheads[access.field] as Lookahead).window.unplace(
        access.requiredIndex,
        before.mark,
        before.first,
      );
    }
  }

  #change(access: Access): Change {
    const { window } = this.#lookaheads[access.field] as Lookahead;
    const { mark, first } = window;
    const state = at(this.states, access.field);
    this.states[access.field] = this.next(access);
    if (access.requiredIndex >= 0) window.place(access.requiredIndex);
    return { access, state, mark, first };
  }
}

/** The operations of the steps, in order. */
export const orderOf = ({ steps }: Pick<Board, 'steps'>): Int32Array =>
  steps.reduce((order, { operation }, i) => {
    order[i] = operation;
    return order;
  }, ints(steps.length));
