/** Caches for pure functions that run for every message, but see few distinct arguments. */

const entriesMax = 4096;
const keyLengthMax = 256;

/** The texts come from the system under test, so their number and length are limited. */
export function memoized<T extends {}>(compute: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>();
  return (text) => {
    if (text.length > keyLengthMax) return compute(text);
    let value = known.get(text);
    if (value === undefined) {
      if (known.size === entriesMax) known.clear();
      value = compute(text);
      known.set(text, value);
    }
    return value;
  };
}

/** For arguments that never change. */
export function memoizedByIdentity<K extends object, T extends {}>(
  compute: (key: K) => T,
): (key: K) => T {
  const known = new WeakMap<K, T>();
  return (key) => {
    const value = known.get(key) ?? compute(key);
    known.set(key, value);
    return value;
  };
}
