/**
 * An optional operation expires once every operation that could observe its write is linearized.
 * Masking expired operations out of the cache key merges configurations that differ only in their
 * use.
 */

import { none } from '../search/effects.ts';
import { at, ints } from '../search/ints.ts';
import type { Supply } from '../search/supply.ts';
import type { Access, Layout } from './layout.ts';
import { UniqueValues } from './unique-values.ts';

const nothing = ints(0);

export class Expiry {
  /** Per class: the last required operation that may observe its write. */
  readonly #last: readonly number[];
  readonly #supply: Supply;
  /** The mask of unexpired classes, by the first operation that is not linearized. */
  readonly #masks: Int32Array[] = [];
  /** The supply's usage bits without the expired classes. */
  readonly bits: Int32Array;

  constructor(layout: Layout, supply: Supply) {
    this.#supply = supply;
    this.bits = ints(supply.bits.length);
    this.#last = lastNeeds(layout);
  }

  /** Recomputes `bits`. `first` is the first required operation that is not linearized. */
  update(first: number): void {
    this.#masks[first] ??= this.#maskAt(first);
    const mask = this.#masks[first];
    for (let i = 0; i < this.bits.length; i += 1) {
      this.bits[i] = at(this.#supply.bits, i) & at(mask, i);
    }
  }

  #maskAt(first: number): Int32Array {
    const mask = ints(this.bits.length);
    for (const [k, last] of this.#last.entries()) {
      if (last < first) continue;
      for (let bit = this.#supply.firstBit(k); bit < this.#supply.endBit(k); bit += 1) {
        mask[bit >> 5] = at(mask, bit >> 5) | (1 << (bit & 31));
      }
    }
    return mask;
  }
}

function lastNeeds({ fields, optional, rank }: Layout): readonly number[] {
  /** Per field and value: the last required operation that observes it. */
  const last = fields.map(({ problem: p, origin }) => {
    const needs = new Map<number, number>();
    if (p.register === undefined) return undefined;
    const required = new Set(p.required);
    for (const [i, effect] of p.effectOf.entries()) {
      const value = at(p.register.from, effect);
      if (value === none) continue;
      const j = required.has(i) ? at(rank, origin[i] as number) : Infinity;
      needs.set(value, Math.max(needs.get(value) ?? -1, j));
    }
    return needs;
  });
  const lastOf = ({ field, effect }: Access): number => {
    const to = at(fields[field]?.problem.register?.to ?? nothing, effect);
    const needs = last[field];
    return needs === undefined ? Infinity : (needs.get(to) ?? -1);
  };
  const unique = fields.map(({ problem }) => new UniqueValues(problem));
  return optional.map((way) => {
    const bound = way.map(({ field, effect }) => {
      const { problem: p, origin } = fields[field] as Layout['fields'][number];
      const needing = unique[field]?.lastReader(at(p.register?.to ?? nothing, effect));
      if (needing === undefined) return Infinity;
      return at(rank, origin[at(p.required, needing)] as number);
    });
    // The only writer of a value must precede all its readers, so the earliest bound applies.
    const least = bound.reduce((a, b) => Math.min(a, b), Infinity);
    if (least < Infinity) return least;
    return way.reduce((latest, part) => Math.max(latest, lastOf(part)), -Infinity);
  });
}
