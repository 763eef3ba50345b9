/** Two segment trees for range-minimum queries. */

/** Range minimum with point updates. */
export class MinTree {
  readonly #leaves: number;
  readonly #min: Float64Array;

  constructor(values: ArrayLike<number>) {
    let leaves = 1;
    while (leaves < values.length) leaves *= 2;
    this.#leaves = leaves;
    this.#min = new Float64Array(2 * leaves).fill(Infinity);
    for (let i = 0; i < values.length; i += 1) this.#min[leaves + i] = values[i] as number;
    for (let i = leaves - 1; i > 0; i -= 1) this.#pull(i);
  }

  get(index: number): number {
    return this.#min[this.#leaves + index] as number;
  }

  set(index: number, value: number): void {
    let i = this.#leaves + index;
    this.#min[i] = value;
    for (i >>= 1; i > 0; i >>= 1) this.#pull(i);
  }

  /** The minimum over from..to - 1; Infinity if the range is empty. */
  least(from: number, to: number): number {
    let best = Infinity;
    let [low, high] = [from + this.#leaves, to + this.#leaves];
    while (low < high) {
      if (low % 2 === 1) {
        best = Math.min(best, this.#min[low] as number);
        low += 1;
      }
      if (high % 2 === 1) {
        high -= 1;
        best = Math.min(best, this.#min[high] as number);
      }
      low >>= 1;
      high >>= 1;
    }
    return best;
  }

  /** The first index from..to - 1 whose number is at most `limit`; -1 for none. */
  firstAtMost(limit: number, from: number, to: number): number {
    const search = (node: number, start: number, size: number): number => {
      const isOutside = start >= to || start + size <= from;
      if (isOutside || (this.#min[node] as number) > limit) return -1;
      if (size === 1) return start;
      const left = search(2 * node, start, size / 2);
      return left >= 0 ? left : search(2 * node + 1, start + size / 2, size / 2);
    };
    return search(1, 0, this.#leaves);
  }

  #pull(i: number): void {
    this.#min[i] = Math.min(this.#min[2 * i] as number, this.#min[2 * i + 1] as number);
  }
}

/** Too large to be decremented to zero. */
const disabled = 2 ** 30;

/** Counts with range decrements, and a search for the first zero. */
export class CountdownTree {
  readonly #leaves: number;
  readonly #min: Int32Array;
  /** Per node: a lazy decrement that applies to all its descendants. */
  readonly #pendingDecrement: Int32Array;

  constructor(counts: ArrayLike<number>) {
    let leaves = 1;
    while (leaves < counts.length) leaves *= 2;
    this.#leaves = leaves;
    this.#min = new Int32Array(2 * leaves).fill(disabled);
    this.#pendingDecrement = new Int32Array(2 * leaves);
    for (let i = 0; i < counts.length; i += 1) this.#min[leaves + i] = counts[i] as number;
    for (let i = leaves - 1; i > 0; i -= 1) this.#pull(i);
  }

  /** Decrements from..to - 1. */
  decrement(from: number, to: number): void {
    const visit = (node: number, start: number, size: number): void => {
      if (start >= to || start + size <= from) return;
      if (from <= start && start + size <= to) {
        this.#min[node] = (this.#min[node] as number) - 1;
        this.#pendingDecrement[node] = (this.#pendingDecrement[node] as number) + 1;
        return;
      }
      visit(2 * node, start, size / 2);
      visit(2 * node + 1, start + size / 2, size / 2);
      this.#pull(node);
    };
    if (from < to) visit(1, 0, this.#leaves);
  }

  /** Excludes the index from `firstZero`. */
  disable(index: number): void {
    let node = this.#leaves + index;
    this.#min[node] = disabled;
    for (node >>= 1; node > 0; node >>= 1) this.#pull(node);
  }

  /** The first index from..to - 1 with count 0; -1 for none. */
  firstZero(from: number, to: number): number {
    const search = (node: number, start: number, size: number, off: number): number => {
      const isOutside = start >= to || start + size <= from;
      if (isOutside || (this.#min[node] as number) - off > 0) return -1;
      if (size === 1) return start;
      const below = off + (this.#pendingDecrement[node] as number);
      const left = search(2 * node, start, size / 2, below);
      return left >= 0 ? left : search(2 * node + 1, start + size / 2, size / 2, below);
    };
    return search(1, 0, this.#leaves, 0);
  }

  #pull(node: number): void {
    const [left, right] = [this.#min[2 * node] as number, this.#min[2 * node + 1] as number];
    this.#min[node] = Math.min(left, right) - (this.#pendingDecrement[node] as number);
  }
}
