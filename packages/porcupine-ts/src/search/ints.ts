/** Allocation and hashing helpers for the flat integer arrays that the search uses. */

/** The element at an index that is known to exist. */
export const at = (array: Int32Array, index: number): number => array[index] as number;

/**
 * Small arrays are sliced from a shared slab, because allocating a buffer for each would dominate
 * the check of a short history. A slab lives as long as any of its arrays.
 */
const slabLength = 16_384;
const maxPooledLength = 1024;
const empty = new Int32Array(0);
let slab = empty;
let used = 0;

/** A new array of zeros. */
export function ints(length: number): Int32Array<ArrayBuffer> {
  if (length === 0) return empty;
  if (length > maxPooledLength) return new Int32Array(length);
  if (used + length > slab.length) {
    slab = new Int32Array(slabLength);
    used = 0;
  }
  const array = slab.subarray(used, used + length);
  used += length;
  return array;
}

export function copied(values: readonly number[]): Int32Array<ArrayBuffer> {
  const array = ints(values.length);
  for (let i = 0; i < values.length; i += 1) array[i] = values[i] as number;
  return array;
}

/** The same elements with room for at least `length`; amortised doubling. */
export function grown(array: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
  if (array.length >= length) return array;
  const larger = ints(Math.max(length, array.length * 2));
  larger.set(array);
  return larger;
}

/**
 * Spreads the bits of `value` into `hash`; 32 bits (the mixing step of MurmurHash3, public domain).
 */
export function mix(hash: number, value: number): number {
  let k = Math.imul(value, 0xcc9e2d51);
  k = Math.imul((k << 15) | (k >>> 17), 0x1b873593);
  const h = hash ^ k;
  return (Math.imul((h << 13) | (h >>> 19), 5) + 0xe6546b64) | 0;
}

/** MurmurHash3's finalizer. */
export function finish(hash: number): number {
  let h = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
