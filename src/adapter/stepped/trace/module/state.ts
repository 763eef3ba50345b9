/** Reads the state of a JavaScript node as text by path, without running any of its code. */

import { types } from 'node:util';

/**
 * As docs/source-lines.md states them. Of a longer collection, the first and last items are read.
 */
const limits = { fields: 400, depth: 6, items: 8, characters: 40 };

/** By the name of a field: a function that reads its value. */
export type Getters = Readonly<Record<string, () => unknown>>;

/** The objects of the tested code's classes, with the getters of their private fields. */
export type Instances = WeakMap<object, Getters>;

type Child = readonly [path: string, value: unknown];

function read(getter: () => unknown): unknown {
  try {
    return getter();
  } catch {
    // The field is not initialized yet.
    return undefined;
  }
}

function textOf(value: unknown): string {
  if (typeof value !== 'string') return String(value);
  return JSON.stringify(
    value.length > limits.characters ? `${value.slice(0, limits.characters)}…` : value,
  );
}

function itemsOf(size: number, itemAt: (index: number) => Child): Child[] {
  const length = Math.min(size, limits.items);
  return Array.from({ length }, (_, i) => itemAt(i < length / 2 ? i : size - length + i));
}

function childrenOf(object: object, instances: Instances): Child[] {
  if (types.isProxy(object)) return [];
  if (Array.isArray(object))
    return [['.length', object.length], ...itemsOf(object.length, (i) => [`[${i}]`, object[i]])];
  if (types.isMap(object) || types.isSet(object)) {
    const entries = [...object.entries()];
    const items = itemsOf(entries.length, (i) => {
      const [key, value] = entries[i] ?? [];
      return [
        `[${types.isSet(object) || Object(key) === key ? i : String(key).slice(0, limits.characters)}]`,
        value,
      ];
    });
    return [['.size', entries.length], ...items];
  }
  const privateFields = instances.get(object);
  const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(object) ?? Object.prototype) === null;
  if (privateFields === undefined && !isPlain) return [];
  return [
    ...Object.keys(object)
      .slice(0, limits.fields)
      .map((key): Child => [`.${key}`, Object.getOwnPropertyDescriptor(object, key)?.value]),
    ...Object.entries(privateFields ?? {}).map(([key, getter]): Child => [`.${key}`, read(getter)]),
  ];
}

/**
 * Returns the values that the roots reach, as text by their path. It reads each root breadth first,
 * so that the limit cuts the deepest fields.
 */
export function stateOf(
  roots: ReadonlyMap<string, () => unknown>,
  instances: Instances,
): Map<string, string> {
  const [state, seen] = [new Map<string, string>(), new Set<object>()];
  for (const [name, getter] of roots) {
    const queue = [{ path: name, value: read(getter), depth: 0 }];
    for (const { path, value, depth } of queue) {
      if (state.size >= limits.fields) return state;
      if (Object(value) !== value) state.set(path, textOf(value));
      if (typeof value !== 'object' || value === null || seen.has(value) || depth >= limits.depth)
        continue;
      seen.add(value);
      for (const [suffix, child] of childrenOf(value, instances))
        queue.push({ path: path + suffix, value: child, depth: depth + 1 });
    }
  }
  return state;
}
