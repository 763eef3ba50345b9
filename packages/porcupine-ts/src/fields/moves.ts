/**
 * Generates the candidate moves of a field search: required operations in return order, then the
 * optional operations that write a value which is needed next.
 */

import { none } from '../search/effects.ts';
import { at, ints } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import type { Board } from './board.ts';
import type { Access, Layout } from './layout.ts';
import type { Lookahead } from './lookahead.ts';

/** A field has to hold this value. */
interface Need {
  readonly field: number;
  readonly value: number;
}

const noClasses: readonly number[] = [];

export class Moves {
  /** Classes that change a field which is not a register, so that their usefulness is unknown. */
  readonly opaqueClasses: readonly number[];
  readonly #p: Problem<unknown, unknown, unknown>;
  readonly #layout: Layout;
  readonly #lookaheads: readonly Lookahead[];
  /** Per field and value: the classes that write it. */
  readonly #writers: readonly ReadonlyMap<number, readonly number[]>[];
  readonly #isOpaque: readonly boolean[];
  /** An effect or class was visited in the current scan if it has the current stamp. */
  readonly #effectStamps: Int32Array;
  readonly #classStamps: Int32Array;
  #stamp = 0;

  constructor(
    p: Problem<unknown, unknown, unknown>,
    layout: Layout,
    lookaheads: readonly Lookahead[],
  ) {
    this.#p = p;
    this.#layout = layout;
    this.#lookaheads = lookaheads;
    this.#writers = writersByValue(layout);
    this.#isOpaque = layout.optional.map((way) =>
      way.some(({ field }) => layout.fields[field]?.problem.register === undefined),
    );
    this.opaqueClasses = [...layout.optional.keys()].filter((k) => this.isOpaque(k));
    this.#effectStamps = ints(p.inputs.length);
    this.#classStamps = ints(p.classEffect.length);
  }

  /** Whether class k is in `opaqueClasses`. */
  isOpaque(k: number): boolean {
    return this.#isOpaque[k] === true;
  }

  /** An open read-only operation that is legal now, with its legal alternative, if any. */
  readonlyNow(board: Board): { readonly j: number; readonly way: readonly Access[] } | undefined {
    const { readonly, effect } = this.#p;
    const w = board.window;
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      if (at(readonly, at(effect, j)) === 0) continue;
      const way = this.#layout.required[j]?.find((one) => board.isPossible(one));
      if (way !== undefined) return { j, way };
    }
    return undefined;
  }

  /**
   * The required updates that are legal now. Of those with equal effects, only the first to return.
   */
  required(board: Board): number[] {
    const w = board.window;
    const { readonly, effect } = this.#p;
    const found: number[] = [];
    this.#stamp += 1;
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      const e = at(effect, j);
      if (at(readonly, e) === 1 || at(this.#effectStamps, e) === this.#stamp) continue;
      this.#effectStamps[e] = this.#stamp;
      const way = this.#layout.required[j]?.[0];
      if (way !== undefined && board.isPossible(way)) found.push(j);
    }
    return found;
  }

  /**
   * The legal optional classes that change a non-register field, or write a value that is needed
   * next, directly or by another such class.
   */
  optional(board: Board): number[] {
    const found: number[] = [];
    this.#stamp += 1;
    for (const k of this.opaqueClasses) {
      if (!board.supply.available(k, board.window.deadline)) continue;
      const way = this.#layout.optional[k] ?? [];
      if (!board.isPossible(way) || !way.some((access) => board.changes(access))) continue;
      this.#classStamps[k] = this.#stamp;
      found.push(k);
    }
    const needs = this.#needs();
    for (const { field, value } of needs) {
      if (value === at(board.states, field)) continue;
      for (const k of this.#writers[field]?.get(value) ?? noClasses) {
        if (at(this.#classStamps, k) === this.#stamp) continue;
        this.#classStamps[k] = this.#stamp;
        if (!board.supply.available(k, board.window.deadline)) continue;
        const way = this.#layout.optional[k] ?? [];
        if (board.isPossible(way)) found.push(k);
        else for (const access of way) this.#addNeed(access.field, access.effect, needs);
      }
    }
    return found;
  }

  /** The values that each field's open operations must observe. */
  #needs(): Need[] {
    const needs: Need[] = [];
    for (const [field, { problem: p }] of this.#layout.fields.entries()) {
      const { window: w } = this.#lookaheads[field] as Lookahead;
      for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
        this.#addNeed(field, at(p.effect, j), needs);
      }
    }
    return needs;
  }

  #addNeed(field: number, effect: number, needs: Need[]): void {
    const register = this.#layout.fields[field]?.problem.register;
    const value = register === undefined ? none : at(register.from, effect);
    if (value !== none) needs.push({ field, value });
  }
}

function writersByValue({
  fields,
  optional,
}: Layout): readonly ReadonlyMap<number, readonly number[]>[] {
  const all = fields.map(() => new Map<number, number[]>());
  optional.forEach((way, k) => {
    for (const { field, effect } of way) {
      const register = fields[field]?.problem.register;
      const map = all[field];
      if (register === undefined || map === undefined) continue;
      const value = at(register.to, effect);
      const list = map.get(value);
      if (list === undefined) map.set(value, [k]);
      else list.push(k);
    }
  });
  return all;
}
