/**
 * Assigns ids to arbitrary values by hash-consing, without copying strings. Equal ids imply equal
 * values. Equal objects with different field orders may get different ids, which loses some
 * symmetry reduction but never affects the verdict.
 */

import { canonical } from '../canonical.ts';
import { PairTable } from './pairs.ts';

/** Seed ids for objects, arrays and everything else. */
const objects = 0;
const arrays = 1;
const others = 2;

/** Check the budget within a value too, since one can be as large as a history. */
const partsPerTick = 8192;

/** A sentinel that never compares equal. */
const noValue = Number.NaN;

/** A trie node for a sequence of field names. Most objects in a history have the same sequence. */
class FieldTrie {
  readonly number: number;
  /** A one-entry cache of this field's latest value and its id. */
  latestValue: unknown = noValue;
  latestNumber = 0;
  #latest: string | undefined;
  #latestChild: FieldTrie = this;
  /** Allocated only once there are several children. */
  #children: Map<string, FieldTrie> | undefined;

  constructor(number: number) {
    this.number = number;
  }

  /** The child for this name. `fresh` supplies the id of a new one. */
  with(name: string, fresh: () => number): FieldTrie {
    if (name === this.#latest) return this.#latestChild;
    if (this.#latest !== undefined) {
      this.#children ??= new Map([[this.#latest, this.#latestChild]]);
    }
    let after = this.#children?.get(name);
    if (after === undefined) {
      after = new FieldTrie(fresh());
      this.#children?.set(name, after);
    }
    this.#latest = name;
    this.#latestChild = after;
    return after;
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** Whether the object is fully described by its own string-keyed fields. */
const isPlain = (value: object): value is Fields =>
  Object.getPrototypeOf(value) === Object.prototype &&
  Object.getOwnPropertySymbols(value).length === 0;

export class StructuralIds {
  #count = 3;
  #parts = 0;
  readonly #primitives = new Map<unknown, number>();
  readonly #pairs: PairTable;
  readonly #root = new FieldTrie(objects);
  readonly #tick: () => void;
  readonly #fresh = (): number => {
    this.#count += 1;
    return this.#count - 1;
  };

  /** `pairs` is the initial capacity. */
  constructor(tick: () => void, pairs: number) {
    this.#tick = tick;
    this.#pairs = new PairTable(pairs);
  }

  /** Propagates exceptions from `tick`. */
  of(value: unknown): number {
    this.#parts += 1;
    if (this.#parts % partsPerTick === 0) this.#tick();
    if (typeof value !== 'object' || value === null) {
      return typeof value === 'function' ? this.#other(value) : this.#primitive(value);
    }
    if (Array.isArray(value)) {
      let number = arrays;
      for (const element of value) number = this.pair(number, this.of(element));
      return number;
    }
    return isPlain(value) ? this.#object(value) : this.#other(value);
  }

  /** The id of a pair of ids. */
  pair(first: number, second: number): number {
    const number = this.#pairs.numberOf(first, second, this.#count);
    if (number === this.#count) this.#count += 1;
    return number;
  }

  /** Folds the field values, then pairs the result with the field names. */
  #object(value: Fields): number {
    let names = this.#root;
    let number = objects;
    for (const name in value) {
      names = names.with(name, this.#fresh);
      const field = value[name];
      // Consecutive operations often have the same kind or key.
      if (field !== names.latestValue) {
        names.latestNumber = this.of(field);
        names.latestValue = typeof field === 'object' ? noValue : field;
      }
      number = this.pair(number, names.latestNumber);
    }
    return this.pair(names.number, number);
  }

  #primitive(value: unknown): number {
    const known = this.#primitives.get(value);
    if (known !== undefined) return known;
    const number = this.#fresh();
    this.#primitives.set(value, number);
    return number;
  }

  #other(value: unknown): number {
    return this.pair(others, this.#primitive(canonical(value)));
  }
}
