/** The changes of one file that are not durable, with the bytes that each replaced. */

import { pick, type Random } from '../../seeded-random/random.ts';
import { FailedPages, pageBytes } from './failed-pages.ts';
import type { Covers, Stamp } from './profile.ts';
import { type Change, type Step, undoAfterCut, undoAll, undoTorn, write } from './undo-steps.ts';

const sectorBytes = 512;
/** A write tears at the disk's sectors or at the cache's pages. */
const tearUnits = [sectorBytes, pageBytes];

/** `cut` is `torn` with writeback in order, so that a file keeps the beginning of a write. */
export type LossKind = 'lost' | 'torn' | 'cut';

const savedBytesOf = ({ replaced }: Change): number =>
  replaced.reduce((sum, { bytes }) => sum + bytes.length, 0);

export class UndoLog {
  readonly failed = new FailedPages();
  #changes: (Change & Stamp)[] = [];
  #savedBytes = 0;

  /** Oldest first, without those whose sync failed. */
  get changes(): readonly (Change & Stamp)[] {
    return this.#changes;
  }

  /** The memory that `changes` hold. */
  get savedBytes(): number {
    return this.#savedBytes;
  }

  get isEmpty(): boolean {
    return this.#changes.length === 0 && this.failed.isEmpty;
  }

  add(change: Change & Stamp): void {
    this.#changes.push(change);
    this.#savedBytes += savedBytesOf(change);
  }

  persist(covers: Covers): void {
    for (const change of this.#remove(0, this.#count(covers))) this.failed.supersede(change);
  }

  /**
   * Write-back has failed. The size is metadata and still reaches the disk, so a lost append leaves
   * zeros.
   */
  fail(covers: Covers): void {
    for (const change of this.#remove(0, this.#count(covers))) this.failed.add(change);
  }

  /**
   * Makes resizes durable without the writes before them, which are clipped to what the resizes
   * left.
   */
  persistResizes(covers: Covers): void {
    const last = this.#changes.findLastIndex((change) => change.length === 0 && covers(change));
    const size = this.#changes[last]?.sizeAfter;
    if (size === undefined) return;
    const writes: (Change & Stamp)[] = [];
    let end = size;
    for (const change of this.#remove(0, last + 1).reverse()) {
      if (change.length === 0) {
        end = Math.min(end, change.sizeAfter);
        this.failed.supersede(change);
      } else if (change.offset < end) {
        const length = Math.min(change.length, end - change.offset);
        const allocates = change.allocates === true || change.sizeAfter > change.sizeBefore;
        writes.push({ ...change, length, allocates, sizeBefore: size, sizeAfter: size });
        this.#savedBytes += savedBytesOf(change);
      }
    }
    this.#changes = [...writes.reverse(), ...this.#changes];
  }

  /** Forgets the changes after those that `keeps` covers, and returns the steps that undo them. */
  rollBack(keeps: Covers): readonly Step[] {
    return undoAll(this.#remove(this.#changes.findLastIndex(keeps) + 1, Infinity));
  }

  /** The steps of a power loss. The log must not be used for further changes. */
  lose(how: LossKind, random: Random): readonly Step[] {
    if (how === 'lost') return [...undoAll(this.#changes), ...this.failed.extents.map(write)];
    // A failed page that is dirty again counts as written back, so that no sector mixes two
    // versions.
    for (const change of this.#changes) this.failed.supersede(change);
    const cut = how === 'cut' ? undoAfterCut(this.#changes, sectorBytes, random) : undefined;
    const torn = cut ?? undoTorn(this.#changes, pick(random, tearUnits), random);
    return [...torn, ...this.failed.extents.map(write)];
  }

  #count(covers: Covers): number {
    const first = this.#changes.findIndex((change) => !covers(change));
    return first < 0 ? this.#changes.length : first;
  }

  #remove(start: number, count: number): (Change & Stamp)[] {
    const removed = this.#changes.splice(start, count);
    for (const change of removed) this.#savedBytes -= savedBytesOf(change);
    return removed;
  }
}
