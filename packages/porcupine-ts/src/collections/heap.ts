/**
 * A binary heap of small integers. The smallest is on top or, given ranks, the one of smallest
 * rank. Not a stable entry point.
 */

export class Heap {
  readonly #items: number[] = [];
  readonly #rank: Float64Array | undefined;

  constructor(rank?: Float64Array) {
    this.#rank = rank;
  }

  get first(): number | undefined {
    return this.#items.length === 0 ? undefined : this.#items[0];
  }

  get size(): number {
    return this.#items.length;
  }

  push(item: number): void {
    const items = this.#items;
    let i = items.push(item) - 1;
    while (i > 0) {
      const parent = (i - 1) >> 1;
      const above = items[parent] as number;
      if (!this.#isLess(item, above)) break;
      items[i] = above;
      i = parent;
    }
    items[i] = item;
  }

  /** Removes and returns the minimum; undefined if the heap is empty. */
  pop(): number | undefined {
    const items = this.#items;
    if (items.length === 0) return undefined;
    const top = items[0];
    const last = items.pop() as number;
    if (items.length === 0) return top;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= items.length) break;
      const hasRight = child + 1 < items.length;
      if (hasRight && this.#isLess(items[child + 1] as number, items[child] as number)) child += 1;
      const below = items[child] as number;
      if (!this.#isLess(below, last)) break;
      items[i] = below;
      i = child;
    }
    items[i] = last;
    return top;
  }

  #isLess(a: number, b: number): boolean {
    if (this.#rank === undefined) return a < b;
    const left = this.#rank[a] as number;
    const right = this.#rank[b] as number;
    return left < right || (left === right && a < b);
  }

  clear(): void {
    this.#items.length = 0;
  }

  /** In no particular order. */
  items(): readonly number[] {
    return this.#items;
  }
}
