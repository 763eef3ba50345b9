/**
 * Propagates the constraints on a version order: a version precedes another if its writer precedes
 * that one's writer or one of its readers, and then its own readers precede that writer. Only the
 * latest such version of each chain matters, so pairs are never enumerated.
 */

import type { Budget } from '../budget.ts';
import { type Level, overwriteEvent, readEvent, writeEvent } from '../levels.ts';
import type { OpenOrders } from '../open-orders.ts';
import type { Pair } from '../trials.ts';
import type { Chains, Reachability } from './reachability.ts';

export interface Version {
  readonly element: number;
  /** The event that installs it, with its chain and position. */
  readonly commit: number;
  readonly chain: number;
  readonly position: number;
  /** The event of its writer that must follow the previous version's commit. */
  readonly overwrite: number;
  readonly reads: readonly number[];
  /** All versions of its key, by position. */
  readonly siblings: readonly Version[];
}

export function versionsOf(
  orders: OpenOrders,
  level: Level,
  chains: Chains,
  budget: Budget,
): Version[] {
  return orders.keys.flatMap((elements = []) => {
    const siblings: Version[] = [];
    for (const element of elements.length < 2 ? [] : elements) {
      budget.step();
      const writer = orders.writerOf(element);
      const commit = writeEvent(level, writer);
      siblings.push({
        element,
        commit,
        chain: chains.chain[commit] as number,
        position: chains.position[commit] as number,
        overwrite: overwriteEvent(level, writer),
        reads: orders.readersOf(element).map((reader) => readEvent(level, reader)),
        siblings,
      });
    }
    return siblings.sort((a, b) => a.position - b.position);
  });
}

/** The number of versions up to a position. This is the innermost loop, so it takes no callback. */
function countUpTo(siblings: readonly Version[], position: number): number {
  let low = 0;
  let high = siblings.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((siblings[middle] as Version).position <= position) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class Constraints {
  readonly #closure: Reachability;
  readonly #budget: Budget;
  /** Per event: the versions that it reads or installs. */
  readonly #accessed: Version[][];
  /** Per chain: its last position. */
  readonly #ends: Int32Array;
  /** Versions, two at a time, whose order is implied and has yet to be added. */
  readonly #pending: Version[] = [];

  constructor(versions: readonly Version[], chains: Chains, closure: Reachability, budget: Budget) {
    this.#closure = closure;
    this.#budget = budget;
    this.#accessed = Array.from(chains.chain, () => []);
    for (const version of versions) {
      budget.step();
      this.#accessed[version.commit]?.push(version);
      for (const event of version.reads) this.#accessed[event]?.push(version);
    }
    this.#ends = new Int32Array(chains.count);
    for (const [event, chain] of chains.chain.entries()) {
      this.#ends[chain] = Math.max(this.#ends[chain] as number, chains.position[event] as number);
    }
  }

  /**
   * Adds all that the graph implies, and records it in `implied`. Returns false if that closes a
   * cycle.
   */
  saturate(implied: Pair[]): boolean {
    // In about the order of execution, most clocks are final before they are passed on.
    const times = this.#closure.estimatedTimes();
    const order = this.#closure
      .topologicalOrder()
      .toSorted((a, b) => (times[a] as number) - (times[b] as number));
    return order.every(
      (node) => this.#closure.activate(node, this.#onAdvance) && this.#propagate(implied),
    );
  }

  /** Orders two versions. Returns false if the consequences close a cycle. */
  assume(before: Version, after: Version): boolean {
    this.#pending.push(before, after);
    return this.#propagate(undefined);
  }

  areOrdered(one: Version, other: Version): boolean {
    return (
      this.#closure.reaches(one.commit, other.commit) ||
      this.#closure.reaches(other.commit, one.commit)
    );
  }

  /** The versions of the same key that are not ordered with this one. */
  concurrentWith(version: Version): Version[] {
    const { siblings, commit } = version;
    const found: Version[] = [];
    for (let at = 0; at < siblings.length;) {
      const { chain } = siblings[at] as Version;
      const end = countUpTo(siblings, this.#ends[chain] as number);
      at = Math.max(at, countUpTo(siblings, this.#closure.latest(commit, chain)));
      for (; at < end && chain !== version.chain; at += 1) {
        const other = siblings[at] as Version;
        if (this.#closure.reaches(commit, other.commit)) break;
        found.push(other);
      }
      at = end;
    }
    this.#budget.step(1 + found.length);
    return found;
  }

  readonly #onAdvance = (node: number, chain: number, from: number, to: number): void => {
    if (node >= this.#accessed.length) return;
    for (const version of this.#accessed[node] as Version[]) {
      const { siblings, commit, overwrite } = version;
      // Where writers of a key may not overlap, one that started before this commit also committed
      // before it.
      const reach = node === commit && chain !== version.chain ? commit - overwrite : 0;
      const count = countUpTo(siblings, to + reach);
      if (count === 0) continue;
      const latest = siblings[count - 1] as Version;
      if (latest !== version && latest.chain === chain && latest.position > from + reach) {
        this.#pending.push(latest, version);
      }
    }
  };

  #propagate(implied: Pair[] | undefined): boolean {
    const pending = this.#pending;
    let isAcyclic = true;
    for (let at = 0; at < pending.length && isAcyclic; at += 2) {
      const before = pending[at] as Version;
      const after = pending[at + 1] as Version;
      this.#budget.step(1 + before.reads.length);
      let isNew = !this.#closure.reaches(before.commit, after.overwrite);
      for (const read of before.reads) {
        if (read === after.commit || this.#closure.reaches(read, after.commit)) continue;
        isNew = true;
        isAcyclic &&= this.#closure.add(read, after.commit, this.#onAdvance);
      }
      isAcyclic &&= this.#closure.add(before.commit, after.overwrite, this.#onAdvance);
      if (isNew) implied?.push({ before: before.element, after: after.element });
    }
    pending.length = 0;
    return isAcyclic;
  }
}
