/**
 * What one leader has shown of its log in one term or ballot. Its commit index says nothing
 * about the entries of any other log.
 *
 * A leader only appends. But once it is deposed, a thread may send its successor's entries in the
 * old term. An index then has several versions, and a follower knows only those that it was sent.
 */

import { pushTo } from '#packages/core/maps';
import type { Entry, Step } from './step.ts';

export interface ShownEntry extends Omit<Entry, 'term'> {
  readonly term: number | undefined;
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
  /** By index, in the order of their messages. */
  readonly #versions = new Map<number, ShownEntry[]>();
  /** The versions whose term differs from that of the one before. */
  readonly #overwrites: ShownEntry[] = [];
  /** By index. Only a faulty leader shows different entries for one. */
  readonly #uncommitted = new Map<number, ShownEntry[]>();
  #commit = -1;

  versionsAt(index: number): readonly ShownEntry[] {
    return this.#versions.get(index) ?? [];
  }

  /** The version with the lowest term, which requires the least of any node. */
  at(index: number): ShownEntry | undefined {
    return this.#versions
      .get(index)
      ?.reduce((lowest, one) => ((one.term ?? 0) <= (lowest.term ?? 0) ? one : lowest));
  }

  /** The version that this message of the leader carries or follows. */
  sentIn({ number }: Step, index: number): ShownEntry | undefined {
    const versions = this.versionsAt(index);
    if (versions.length < 2) return versions[0];
    return versions.findLast(({ step }) => step.number <= number) ?? versions[0];
  }

  /** Whether the messages up to this number disagree about an entry up to this index. */
  isOverwritten(index: number, number: number): boolean {
    return this.#overwrites.some((one) => one.index <= index && one.step.number <= number);
  }

  show(step: Step, entries: readonly Omit<ShownEntry, 'step'>[], commit: number): LogChange {
    const added: ShownEntry[] = [];
    for (const { index, term, value } of entries) {
      const known = this.#versions.get(index)?.at(-1);
      if (known && known.term === term && (value ?? known.value) === known.value) continue;
      const entry = { index, term, value, step };
      pushTo(this.#versions, index, entry);
      if (known && known.term !== term) this.#overwrites.push(entry);
      if (index > this.#commit) pushTo(this.#uncommitted, index, entry);
      added.push(entry);
    }
    if (added.length === 0 && commit <= this.#commit) return noChange;
    const committed = added.filter(({ index }) => index <= this.#commit);
    if (commit > this.#commit) this.#advance(commit, committed);
    return { added, committed };
  }

  /** Visits the new range or the backlog, whichever is shorter. */
  #advance(commit: number, committed: ShownEntry[]): void {
    const take = (index: number): void => {
      for (const entry of this.#uncommitted.get(index) ?? []) committed.push(entry);
      this.#uncommitted.delete(index);
    };
    if (commit - this.#commit <= this.#uncommitted.size)
      for (let index = this.#commit + 1; index <= commit; index += 1) take(index);
    else for (const index of this.#uncommitted.keys()) if (index <= commit) take(index);
    this.#commit = commit;
  }
}
