/** Range-maximum queries: the longest gap within any time interval. */

import { partitionPoint } from '../search.ts';

/** Each block of this many gaps stores its maximum, so that a long query reads few values. */
const blockSize = 512;

export interface Gaps {
  /** The longest part of a gap that lies within [from, to]; 0 if there is none. */
  longest(from: number, to: number): number;
}

/** Gap i is from `begins[i]` to `ends[i]`. The gaps must be sorted and disjoint. */
export function gapsOf(begins: Float64Array, ends: Float64Array): Gaps {
  const blocks = new Float64Array(Math.ceil(begins.length / blockSize));
  const gap = (i: number): number => (ends[i] as number) - (begins[i] as number);
  for (let i = 0; i < begins.length; i += 1) {
    const block = Math.floor(i / blockSize);
    blocks[block] = Math.max(blocks[block] as number, gap(i));
  }
  const maxGap = (first: number, end: number): number => {
    let longest = 0;
    for (let i = first; i < end;) {
      const wholeBlock = i % blockSize === 0 && i + blockSize <= end;
      longest = Math.max(longest, wholeBlock ? (blocks[i / blockSize] as number) : gap(i));
      i += wholeBlock ? blockSize : 1;
    }
    return longest;
  };
  return {
    longest(from, to) {
      const first = firstAbove(ends, from);
      const last = firstAtLeast(begins, to) - 1;
      if (to <= from || last < first) return 0;
      const within = (i: number): number =>
        Math.min(to, ends[i] as number) - Math.max(from, begins[i] as number);
      return Math.max(within(first), within(last), maxGap(first + 1, last));
    },
  };
}

/**
 * Binary search: the index of the first value that is at least `bound`, or the length if there is
 * none.
 */
export function firstAtLeast(values: Float64Array, bound: number): number {
  return partitionPoint(values.length, (i) => (values[i] as number) < bound);
}

/**
 * The index of the first value of a sorted list that exceeds `bound`, or the length if there is
 * none.
 */
export function firstAbove(values: Float64Array, bound: number): number {
  let at = firstAtLeast(values, bound);
  while (values[at] === bound) at += 1;
  return at;
}
