/** What stands in for the operating system's random numbers in a node. */

/**
 * Returns a generator of numbers from 0 to 1. It is SFC32, whose state is large enough that the
 * streams of two nodes do not overlap.
 */
export function entropyOf(seed: number, name: string, now: number): () => number {
  let [a, b, c, counter] = [seed | 0, 0, now | 0, 1];
  for (const byte of Buffer.from(name)) b = (Math.imul(b, 31) + byte) | 0;
  function next(): number {
    const result = (a + b + counter++) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + result) | 0;
    return (result >>> 0) / 2 ** 32;
  }
  // Similar seeds give similar first numbers.
  for (let i = 0; i < 15; i += 1) next();
  return next;
}
