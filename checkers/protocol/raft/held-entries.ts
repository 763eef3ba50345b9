/** The entries that a node may have had. A log has few terms, so they are kept as ranges. */

import { getOrCreate } from '#packages/core/maps';
import { partitionPoint } from '#packages/core/search';

class IndexRanges {
  /** In ascending order, with a gap between any two. Both ends are included. */
  readonly #ranges: { from: number; to: number }[] = [];

  has(index: number): boolean {
    return (this.#ranges[this.#firstReaching(index)]?.from ?? Infinity) <= index;
  }

  /** Returns whether the index is new. */
  add(index: number): boolean {
    const at = this.#firstReaching(index);
    const [before, after] = [at > 0 ? this.#ranges[at - 1] : undefined, this.#ranges[at]];
    if (after && after.from <= index) return false;
    const isBeforeNext = after?.from === index + 1;
    if (before?.to === index - 1) {
      before.to = isBeforeNext ? after.to : index;
      if (isBeforeNext) this.#ranges.splice(at, 1);
    } else if (isBeforeNext) after.from = index;
    else this.#ranges.splice(at, 0, { from: index, to: index });
    return true;
  }

  #firstReaching(index: number): number {
    const ranges = this.#ranges;
    return partitionPoint(ranges.length, (at) => (ranges[at]?.to ?? 0) < index);
  }
}

export class HeldEntries {
  /** The indexes by term. The term 0 stands for an entry whose term is unknown. */
  readonly #byTerm = new Map<number, IndexRanges>();
  readonly #all = new IndexRanges();

  /** Returns whether the entry is new. */
  add(index: number, term: number): boolean {
    this.#all.add(index);
    return getOrCreate(this.#byTerm, term, () => new IndexRanges()).add(index);
  }

  /** Without `term`, any entry at the index will do. */
  has(index: number, term: number | undefined): boolean {
    if (term === undefined) return this.#all.has(index);
    return Boolean(this.#byTerm.get(term)?.has(index) || this.#byTerm.get(0)?.has(index));
  }
}
