/**
 * All logs of a run, as one tree. By Log Matching (I3), an index and a term identify an entry and
 * its whole prefix.
 */

import { chainOf, hashJson } from '../../hash.ts';
import type { Voters } from '../../invariants/members.ts';
import type { Report } from '../../invariants/report.ts';
import type { Traced } from '../../invariants/traced.ts';

export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly hash: number;
  /** The hash chain over this entry and its prefix. */
  readonly chain: number;
  /** Undefined for the root. */
  readonly parent: Entry | undefined;
  /** Another entry at the same index, with a different term. */
  readonly sibling: Entry | undefined;
  /** Bit set of the nodes on which it has ever been durable. */
  durable: number;
  /** The first event that reported it. */
  readonly event: Traced | undefined;
  /**
   * The configuration of a log that ends here, the index of that configuration, and the event that
   * reported it.
   */
  readonly voters: Voters;
  readonly votersIndex: number;
  readonly votersEvent: Traced | undefined;
}

/** The hash of a no-op entry. */
export const noOpHash = hashJson(undefined);

export class Entries {
  /** Precedes the first entry, and counts as durable on every node. */
  readonly root: Entry;
  readonly #report: Report;
  readonly #byIndex: (Entry | undefined)[];

  constructor(report: Report, voters: Voters) {
    this.#report = report;
    this.root = {
      index: 0,
      term: 0,
      hash: 0,
      chain: 0,
      parent: undefined,
      sibling: undefined,
      durable: -1,
      event: undefined,
      voters,
      votersIndex: 0,
      votersEvent: undefined,
    };
    this.#byIndex = [this.root];
  }

  find(index: number, term: number): Entry | undefined {
    let entry = this.#byIndex[index];
    while (entry !== undefined && entry.term !== term) entry = entry.sibling;
    return entry;
  }

  /** Finds or creates the entry of this term that follows `parent`. */
  after(parent: Entry, term: number, hash: number, event: Traced, voters?: Voters): Entry {
    const index = parent.index + 1;
    const known = this.find(index, term);
    if (known !== undefined) {
      if (known.hash === hash && known.parent === parent) return known;
      const how = known.hash === hash ? 'after different logs' : 'with different commands';
      this.#report.violated(
        'I3',
        `two logs have an entry of term ${term} at index ${index}, ${how}`,
        known.event,
        event,
      );
    }
    const entry: Entry = {
      index,
      term,
      hash,
      chain: chainOf(parent.chain, term, hash),
      parent,
      sibling: this.#byIndex[index],
      durable: 0,
      event,
      voters: voters ?? parent.voters,
      votersIndex: voters === undefined ? parent.votersIndex : index,
      votersEvent: voters === undefined ? parent.votersEvent : event,
    };
    this.#byIndex[index] = entry;
    return entry;
  }
}

/**
 * The hash chain over the entries after `index`, as reported by a node whose snapshot ends there.
 */
export function chainSince(tip: Entry, index: number): number {
  if (index === 0) return tip.chain;
  const entries: Entry[] = [];
  for (let at: Entry | undefined = tip; at !== undefined && at.index > index; at = at.parent) {
    entries.push(at);
  }
  return entries.reduceRight((chain, { term, hash }) => chainOf(chain, term, hash), 0);
}

/** Marks an entry and its prefix as durable on a node. Each entry is visited once per node. */
export function markDurable(entry: Entry, bit: number): void {
  for (let at: Entry | undefined = entry; at !== undefined && (at.durable & bit) === 0;) {
    at.durable |= bit;
    at = at.parent;
  }
}

/**
 * Whether the log that ends at `tip` contains the entry. Takes linear time, so do not call it for
 * every event.
 */
export function holds(tip: Entry, entry: Entry): boolean {
  let at: Entry | undefined = tip;
  while (at !== undefined && at.index > entry.index) at = at.parent;
  return at === entry;
}

/** A node's in-memory log, as an array for constant-time lookup. */
export class Log {
  #entries: Entry[];

  constructor(root: Entry) {
    this.#entries = [root];
  }

  get tip(): Entry {
    return this.#entries[this.#entries.length - 1] as Entry;
  }

  at(index: number): Entry | undefined {
    return this.#entries[index];
  }

  cutFrom(index: number): void {
    if (index < this.#entries.length) this.#entries.length = Math.max(1, index);
  }

  push(entry: Entry): void {
    this.#entries.push(entry);
  }

  has(entry: Entry): boolean {
    return this.#entries[entry.index] === entry;
  }

  /** Becomes the log that ends at `tip`, in time proportional to the difference. */
  become(tip: Entry): void {
    this.cutFrom(tip.index + 1);
    for (let at: Entry | undefined = tip; at !== undefined && !this.has(at); at = at.parent) {
      this.#entries[at.index] = at;
    }
  }
}
