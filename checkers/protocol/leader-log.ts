/**
 * What one leader has shown of its log in one term or ballot. It only appends, so the order of its
 * messages does not matter. Its commit index says nothing about the entries of any other log.
 */

import { pushTo } from '#packages/core/maps';
import type { Entry, Step } from './step.ts';

export interface ShownEntry extends Omit<Entry, 'term'> {
  readonly term: number | undefined;
  /** Of all that were shown at its index. A deposed leader's thread may read a newer log. */
  readonly lowestTerm: number | undefined;
  /** The first message that showed it. */
  readonly step: Step;
}

/** What a message has shown for the first time. */
export interface LogChange {
  readonly added: readonly ShownEntry[];
  readonly committed: readonly ShownEntry[];
}

export const noChange: LogChange = { added: [], committed: [] };

export class LeaderLog {
  readonly #entries = new Map<number, ShownEntry>();
  /** By index. Only a faulty leader shows different entries for one. */
  readonly #uncommitted = new Map<number, ShownEntry[]>();
  #commit = -1;

  at(index: number): ShownEntry | undefined {
    return this.#entries.get(index);
  }

  show(
    step: Step,
    entries: readonly Omit<ShownEntry, 'step' | 'lowestTerm'>[],
    commit: number,
  ): LogChange {
    const added: ShownEntry[] = [];
    for (const { index, term, value } of entries) {
      const known = this.#entries.get(index);
      if (known && known.term === term && (value ?? known.value) === known.value) continue;
      const lowestTerm = term && Math.min(term, known?.lowestTerm ?? term);
      const entry = { index, term, lowestTerm, value, step };
      this.#entries.set(index, entry);
      if (index > this.#commit) pushTo(this.#uncommitted, index, entry);
      added.push(entry);
    }
    if (added.length === 0 && commit <= this.#commit) return noChange;
    const late = added.filter(({ index }) => index <= this.#commit);
    return { added, committed: [...late, ...this.#advance(commit)] };
  }

  /** Visits the new range or the backlog, whichever is shorter. */
  #advance(commit: number): ShownEntry[] {
    const [first, length] = [this.#commit + 1, commit - this.#commit];
    this.#commit = Math.max(this.#commit, commit);
    const indexes =
      length <= this.#uncommitted.size
        ? Array.from({ length }, (_, i) => first + i)
        : [...this.#uncommitted.keys()].filter((index) => index <= commit);
    const committed = indexes.flatMap((index) => this.#uncommitted.get(index) ?? []);
    for (const index of indexes) this.#uncommitted.delete(index);
    return committed;
  }
}
