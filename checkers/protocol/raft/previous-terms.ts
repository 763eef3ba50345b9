/**
 * Finds the appends whose `prevTerm` contradicts what their sender has sent for that index. Such a
 * field says nothing about the sender's log. An entry that was really replaced shows when a leader
 * sends the replacement itself.
 */

import { pushTo } from '#packages/core/maps';
import { invariantName } from '../../invariants/facts.ts';
import type { LeaderLog, ShownEntry } from '../leader-log.ts';
import type { Reported, Violation } from '../rule.ts';
import type { Entry, Step } from '../step.ts';

/** What the model knows when a leader sends an append. */
interface Sender {
  readonly log: LeaderLog;
  /** The highest term that it has seen. */
  readonly term: number;
  /** Of the committed entry at the previous index. */
  readonly committedTerm: number | undefined;
}

/** A violation of `log-matching` that is only a lead. */
export const contradictedTerm: Reported = {
  name: invariantName('I3'),
  source: 'Raft, 5.3',
  variant: 'contradictory prevTerm',
  standing: {
    safeDesign:
      "followers may ignore these fields in a heartbeat. Then map only appends with entries, by adding `when: { entries.0: '*' }` with the path of your list to `appendEntries`",
  },
};

export class PreviousTerms {
  /** By node: the logs that it has shown as a leader. */
  readonly #logs = new Map<string, LeaderLog[]>();
  readonly #ignored = new WeakSet<Step>();
  /** All nodes run the same code, so no later heartbeat is trusted either. */
  #hasWrongHeartbeat = false;
  /** The first contradiction, until the caller takes it. */
  #found: Violation | undefined;
  #hasFound = false;

  elected(node: string, log: LeaderLog): void {
    pushTo(this.#logs, node, log);
  }

  /** Returns the entries of an append, without the previous one if its term is not credible. */
  credible(step: Step, entries: readonly Entry[], sender: Sender): readonly Entry[] {
    const { kind, from, to, ballot, prevIndex, prevTerm, lastIndex } = step;
    const [first] = entries;
    const statesPrevious = first && first.index === prevIndex && first.term === prevTerm;
    if (kind !== 'appendEntries' || !statesPrevious || first.value !== undefined) return entries;
    const isHeartbeat = lastIndex === prevIndex;
    const own = this.#contradicted(step, first, sender);
    if (own === undefined && !(isHeartbeat && this.#hasWrongHeartbeat)) return entries;
    this.#ignored.add(step);
    this.#hasWrongHeartbeat ||= isHeartbeat;
    if (own && !this.#hasFound) {
      this.#hasFound = true;
      const text = `prevIndex and prevTerm contradict each other: ${from} told ${to} in term ${ballot} that index ${prevIndex} has term ${prevTerm}, but had sent term ${own.term} for it`;
      this.#found = { text, evidence: [own.step] };
    }
    return entries.slice(1);
  }

  isIgnored(step: Step): boolean {
    return this.#ignored.has(step);
  }

  takeContradiction(): Violation | undefined {
    const found = this.#found;
    this.#found = undefined;
    return found;
  }

  #contradicted(
    { from, ballot }: Step,
    { index, term }: Entry,
    { log, term: highest, committedTerm = term }: Sender,
  ): ShownEntry | undefined {
    const versions = log.versionsAt(index);
    if (versions.some((one) => one.term === term)) return undefined;
    // A deposed leader's thread may send its successor's log in the old term.
    if (Math.max(term, highest, ...versions.map((one) => one.term ?? 0)) > Number(ballot))
      return undefined;
    if (versions.length > 0 || committedTerm === term) return versions.at(-1);
    // Since an earlier leadership, only an uncommitted entry may have been replaced.
    return this.#logs
      .get(from)
      ?.flatMap((earlier) => earlier.versionsAt(index))
      .find((one) => one.term === committedTerm);
  }
}
