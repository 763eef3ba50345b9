/**
 * Lazily enumerates the subsets of amounts that add up to a target.
 *
 * Backtracking is pruned by one bitset per suffix of the amounts, which holds the sums that the
 * suffix can reach. Sums are stored modulo the bitset's size, so many or large amounts cause false
 * positives, which only cost time.
 */

export interface Amount {
  /** Identifies the amount in the yielded subsets. */
  readonly id: number;
  readonly delta: number;
  /** Subsets without this amount are preferred. */
  readonly isOptional: boolean;
}

const maxBitsPerRow = 2 ** 20;
const maxBits = 2 ** 27;
const stepsPerPause = 32;

/** The subset sums of each suffix of the amounts. */
class Reachable {
  /** Row k is the bitset for the last k amounts. */
  readonly #rows: Uint32Array[] = [];
  /** The row size in bits, a power of two, minus one. */
  readonly #mask: number;
  readonly #least: Float64Array;
  readonly #most: Float64Array;

  /** `build` fills the rows. */
  constructor(amounts: readonly Amount[]) {
    const count = amounts.length;
    this.#least = new Float64Array(count + 1);
    this.#most = new Float64Array(count + 1);
    for (let j = count - 1; j >= 0; j -= 1) {
      const { delta } = amounts[j] as Amount;
      this.#least[j] = (this.#least[j + 1] as number) + Math.min(0, delta);
      this.#most[j] = (this.#most[j + 1] as number) + Math.max(0, delta);
    }
    const range = (this.#most[0] as number) - (this.#least[0] as number) + 1;
    const most = Math.min(maxBitsPerRow, maxBits / (count + 1));
    let bits = 32;
    while (bits < range && 2 * bits <= most) bits *= 2;
    this.#mask = bits - 1;
  }

  *build(amounts: readonly Amount[]): Generator<undefined> {
    const bits = this.#mask + 1;
    const mask = (bits >>> 5) - 1;
    let row = new Uint32Array(mask + 1);
    row[0] = 1;
    this.#rows.push(row);
    for (const { delta } of amounts.toReversed()) {
      const shift = ((delta % bits) + bits) % bits;
      const [words, rest] = [shift >>> 5, shift & 31];
      const next = row.slice();
      for (let k = 0; k <= mask; k += 1) {
        const low = row[(k - words) & mask] as number;
        const high = rest === 0 ? 0 : (row[(k - words - 1) & mask] as number) >>> (32 - rest);
        next[k] = (next[k] as number) | (low << rest) | high;
      }
      this.#rows.push(next);
      row = next;
      yield undefined;
    }
  }

  has(j: number, sum: number): boolean {
    if (sum < (this.#least[j] as number) || sum > (this.#most[j] as number)) return false;
    const bits = this.#mask + 1;
    const bit = ((sum % bits) + bits) % bits;
    const row = this.#rows.at(-1 - j) as Uint32Array;
    return ((row[bit >>> 5] as number) & (1 << (bit & 31))) !== 0;
  }
}

/**
 * Yields the ids of each subset that adds up to `sum`, preferring few optional amounts. With
 * `needsOptional`, each has at least one. Of equal amounts, the earlier ones are used. Yields
 * undefined to let the caller pause.
 */
export function* subsetsWithSum(
  given: readonly Amount[],
  sum: number,
  needsOptional: boolean,
): Generator<readonly number[] | undefined> {
  const amounts = given.toSorted(
    (a, b) => Number(b.isOptional) - Number(a.isOptional) || a.delta - b.delta,
  );
  const count = amounts.length;
  const optionalCount = amounts.findIndex(({ isOptional }) => !isOptional);
  const firstRequired = optionalCount < 0 ? count : optionalCount;
  const reachable = new Reachable(amounts);
  yield* reachable.build(amounts);
  if (!reachable.has(0, sum)) return;

  const isTaken = new Uint8Array(count);
  /** Per depth. 0: untried, 1: skipped, 2: taken. */
  const tried = new Uint8Array(count + 1);
  const left = new Float64Array(count + 1);
  left[0] = sum;
  const isPruned = (j: number): boolean =>
    needsOptional && j === firstRequired && !isTaken.subarray(0, j).includes(1);
  let steps = 0;
  for (let j = 0; j >= 0;) {
    steps += 1;
    if (steps % stepsPerPause === 0) yield undefined;
    if (isPruned(j) || j === count) {
      if (!isPruned(j)) yield amounts.filter((_, k) => isTaken[k] === 1).map(({ id }) => id);
      j -= 1;
      continue;
    }
    const { delta, isOptional } = amounts[j] as Amount;
    const rest = left[j] as number;
    tried[j] = (tried[j] as number) + 1;
    if (tried[j] === 1) {
      if (!reachable.has(j + 1, rest)) continue;
      left[j + 1] = rest;
    } else {
      const before = amounts[j - 1];
      const isDuplicate =
        before?.delta === delta && before.isOptional === isOptional && isTaken[j - 1] === 0;
      if (tried[j] !== 2 || isDuplicate || !reachable.has(j + 1, rest - delta)) {
        isTaken[j] = 0;
        tried[j] = 0;
        j -= 1;
        continue;
      }
      isTaken[j] = 1;
      left[j + 1] = rest - delta;
    }
    j += 1;
    tried[j] = 0;
  }
}
