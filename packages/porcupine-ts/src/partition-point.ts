/** Binary search. */

/**
 * How many of the indices from 0 to `length - 1` satisfy `isBefore`, which must hold for a prefix
 * of them.
 */
export function partitionPoint(length: number, isBefore: (index: number) => boolean): number {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
