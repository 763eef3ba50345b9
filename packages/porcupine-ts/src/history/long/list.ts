/** Lazy lists, whose elements are created on access. */

/** The source of such a list. `at` is called with indices from 0 to `length - 1`. */
export interface ListSource<T> {
  readonly length: number;
  at(index: number): T | undefined;
}

type Visit<T, Result> = (element: T, index: number, list: readonly T[]) => Result;

/** Array methods that create each element once; the built-in ones would do so twice. */
class ArrayMethods<T> {
  readonly #source: ListSource<T>;
  list: readonly T[] = [];

  constructor(source: ListSource<T>) {
    this.#source = source;
  }

  *[Symbol.iterator](): Generator<T> {
    const { length } = this.#source;
    for (let index = 0; index < length; index += 1) yield this.#source.at(index) as T;
  }

  at(index: number): T | undefined {
    const { length } = this.#source;
    return this.#source.at(index < 0 ? index + length : index);
  }

  findIndex(test: Visit<T, unknown>): number {
    const { length } = this.#source;
    for (let index = 0; index < length; index += 1) {
      if (test(this.#source.at(index) as T, index, this.list)) return index;
    }
    return -1;
  }

  find(test: Visit<T, unknown>): T | undefined {
    const index = this.findIndex(test);
    return index < 0 ? undefined : this.#source.at(index);
  }

  some(test: Visit<T, unknown>): boolean {
    return this.findIndex(test) >= 0;
  }

  filter(test: Visit<T, unknown>): T[] {
    const kept: T[] = [];
    let index = 0;
    for (const element of this) {
      if (test(element, index, this.list)) kept.push(element);
      index += 1;
    }
    return kept;
  }

  flatMap<U>(map: Visit<T, U | readonly U[]>): U[] {
    const all: U[] = [];
    let index = 0;
    for (const element of this) {
      const own = map(element, index, this.list);
      if (Array.isArray(own)) for (const one of own) all.push(one as U);
      else all.push(own as U);
      index += 1;
    }
    return all;
  }
}

/** The methods above by name. */
const methods: ReadonlyMap<string | symbol, unknown> = new Map(
  Reflect.ownKeys(ArrayMethods.prototype)
    .filter((name) => name !== 'constructor')
    .map((name) => [name, Reflect.get(ArrayMethods.prototype, name)]),
);

const sources = new WeakMap<object, ListSource<unknown>>();

function indexIn(name: string | symbol, length: number): number | undefined {
  if (typeof name === 'symbol') return undefined;
  const index = Number(name);
  const isIndex = Number.isInteger(index) && index >= 0 && index < length;
  return isIndex && String(index) === name ? index : undefined;
}

/**
 * A read-only array. Each access creates its element anew, so two accesses give equal but distinct
 * objects.
 */
export function listOf<T>(source: ListSource<T>): readonly T[] {
  const arrayMethods = new ArrayMethods(source);
  const list = new Proxy<T[]>([], {
    get(empty, name) {
      if (name === 'length') return source.length;
      const index = indexIn(name, source.length);
      if (index !== undefined) return source.at(index);
      const method = methods.get(name);
      return typeof method === 'function' ? method.bind(arrayMethods) : Reflect.get(empty, name);
    },
    has: (empty, name) => indexIn(name, source.length) !== undefined || name in empty,
    set: () => false,
    deleteProperty: () => false,
    defineProperty: () => false,
  });
  arrayMethods.list = list;
  sources.set(list, source as ListSource<unknown>);
  return list;
}

export const isMadeOnDemand = (list: object): boolean => sources.has(list);

/** Fast element access for any list, bypassing the proxy of a lazy one. */
export const sourceOf = <T>(list: readonly T[]): ListSource<T> =>
  (sources.get(list) as ListSource<T> | undefined) ?? list;
