/**
 * Reads the state of a JavaScript node as a map from paths to text, without running any of the
 * node's code.
 */

import { types } from 'node:util';

/**
 * The limits of a reading, which docs/source-lines.md also states. If a collection has more than
 * `items` items, only its first and last ones are read.
 */
const limits = { fields: 400, depth: 6, items: 8, characters: 40 };

/** Functions that read the values of fields, by field name. */
export type Getters = Readonly<Record<string, () => unknown>>;

/** The objects of the tested code's classes, with the getters of their private fields. */
export type Instances = WeakMap<object, Getters>;

/** The variables from which a node's state is reached, by name. */
export type Roots = ReadonlyMap<string, () => unknown>;

/**
 * An object's children as a flat list, in which each key is followed by its value. For a
 * collection, the first pair is its size.
 */
type Contents = readonly unknown[];

/** A node's state at one moment. */
export interface Reading {
  /** The values as text, by their path. */
  readonly state: ReadonlyMap<string, string>;
  /** The values of the roots. */
  readonly roots: readonly unknown[];
  readonly objects: readonly (readonly [object, Contents])[];
}

function read(getter: () => unknown): unknown {
  try {
    return getter();
  } catch {
    // The field or variable has not been initialized yet.
    return undefined;
  }
}

function textOf(value: unknown): string {
  if (typeof value !== 'string') return String(value);
  return JSON.stringify(
    value.length > limits.characters ? `${value.slice(0, limits.characters)}…` : value,
  );
}

const isMapOrSet = (object: object): object is Map<unknown, unknown> | Set<unknown> =>
  types.isMap(object) || types.isSet(object);

const isWithinItemLimit = (index: number, size: number): boolean =>
  index < limits.items / 2 || index >= size - limits.items / 2;

function contentsOf(object: object, instances: Instances): Contents {
  const contents: unknown[] = [];
  if (Array.isArray(object)) {
    const { length } = object;
    contents.push('length', length);
    for (
      let i = 0;
      i < length;
      i = isWithinItemLimit(i + 1, length) ? i + 1 : length - limits.items / 2
    )
      contents.push(i, object[i]);
  } else if (isMapOrSet(object)) {
    const { size } = object;
    contents.push('size', size);
    let i = 0;
    for (const [key, value] of object.entries()) {
      if (isWithinItemLimit(i, size))
        contents.push(types.isSet(object) || Object(key) === key ? i : key, value);
      i += 1;
    }
  } else {
    for (const key of Object.keys(object).slice(0, limits.fields))
      contents.push(key, Object.getOwnPropertyDescriptor(object, key)?.value);
    const getters = instances.get(object) ?? {};
    for (const key in getters) contents.push(key, read(getters[key] as () => unknown));
  }
  return contents;
}

/**
 * Returns whether an object's fields are read. That holds for collections, plain objects and
 * instances of the tested code's classes.
 */
function hasState(object: object, instances: Instances): boolean {
  if (types.isProxy(object)) return false;
  if (Array.isArray(object) || isMapOrSet(object) || instances.has(object)) return true;
  return Object.getPrototypeOf(Object.getPrototypeOf(object) ?? Object.prototype) === null;
}

/**
 * Reads the values that are reachable from the roots. Each root is read breadth first, so that the
 * limit cuts off the deepest fields.
 */
export function readState(roots: Roots, instances: Instances): Reading {
  const [state, seen] = [new Map<string, string>(), new Set<object>()];
  const objects: [object, Contents][] = [];
  const reading = { state, objects, roots: [...roots.values()].map(read) };
  for (const [n, name] of [...roots.keys()].entries()) {
    const queue = [{ path: name, value: reading.roots[n], depth: 0 }];
    for (const { path, value, depth } of queue) {
      if (state.size >= limits.fields) return reading;
      if (Object(value) !== value) state.set(path, textOf(value));
      if (typeof value !== 'object' || value === null || seen.has(value) || depth >= limits.depth)
        continue;
      seen.add(value);
      if (!hasState(value, instances)) continue;
      const contents = contentsOf(value, instances);
      const isCollection = Array.isArray(value) || isMapOrSet(value);
      objects.push([value, contents]);
      for (let i = 0; i < contents.length; i += 2) {
        const key = String(contents[i]);
        const suffix = isCollection && i > 0 ? `[${key.slice(0, limits.characters)}]` : `.${key}`;
        queue.push({ path: path + suffix, value: contents[i + 1], depth: depth + 1 });
      }
    }
  }
  return reading;
}

const areSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((value, i) => Object.is(value, b[i]));

/**
 * Returns whether a new reading would have the same state. Most statements change nothing, and this
 * check is cheaper than a reading because it builds no paths or texts.
 */
export const isCurrent = (reading: Reading, roots: Roots, instances: Instances): boolean =>
  areSame(reading.roots, [...roots.values()].map(read)) &&
  reading.objects.every(([object, contents]) => areSame(contents, contentsOf(object, instances)));
