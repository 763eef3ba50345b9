/**
 * Decides whether the `prevTerm` of an append shows an entry of its sender's log. It does not if it
 * contradicts what the sender has sent for that index, or if only a heartbeat states that entry. A
 * log that has really diverged shows when its leader sends the entry itself, or one after it.
 */

import { getOrCreate, pushTo } from '#packages/core/maps';
import { invariantName } from '../../invariants/facts.ts';
import { precedes } from '../../invariants/rank.ts';
import type { LeaderLog, ShownEntry } from '../leader-log.ts';
import type { Reported, Violation } from '../rule.ts';
import type { Entry, Step } from '../step.ts';
import type { HeldEntries } from './held-entries.ts';

/** What the model knows when a leader sends an append. */
interface Sender {
  readonly log: LeaderLog;
  /** The entries that it has sent or received. */
  readonly held: HeldEntries;
  /** The highest term that it has seen. */
  readonly term: number;
  /** The commit index of the append. */
  readonly commit: number;
  /** The committed entry at the previous index. */
  readonly committed: ShownEntry | undefined;
}

/** An entry that only a heartbeat has stated. */
interface Claim extends ShownEntry {
  readonly isCommitted: boolean;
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

const told = ({ from, to, ballot, prevIndex, prevTerm }: Step): string =>
  `${from} told ${to} in term ${ballot} that index ${prevIndex} has term ${prevTerm}`;

/** A deposed leader's thread may send its successor's log in the old term. */
const mayBeDeposed = ({ ballot }: Step, terms: readonly (number | undefined)[]): boolean =>
  terms.some((term = 0) => term > Number(ballot));

export class PreviousTerms {
  readonly #trustsHeartbeats: boolean;
  /** By node: the logs that it has shown as a leader. */
  readonly #logs = new Map<string, LeaderLog[]>();
  readonly #ignored = new WeakSet<Step>();
  /** By index, and then by leadership. */
  readonly #claims = new Map<number, Map<LeaderLog, Claim>>();
  /** All nodes run the same code, so no later heartbeat is trusted either. */
  #hasWrongHeartbeat = false;
  /** The first contradiction, until the caller takes it. */
  #found: Violation | undefined;
  #hasFound = false;

  constructor(trustsHeartbeats: boolean) {
    this.#trustsHeartbeats = trustsHeartbeats;
  }

  elected(node: string, log: LeaderLog): void {
    pushTo(this.#logs, node, log);
  }

  /** Returns the entries of an append, without the previous one if its term is not credible. */
  credible(step: Step, entries: readonly Entry[], sender: Sender): readonly Entry[] {
    const isIgnored = entries[0] !== undefined && this.#doubts(step, entries[0], sender);
    if (isIgnored) this.#ignored.add(step);
    const credible = isIgnored ? entries.slice(1) : entries;
    if (this.#claims.size > 0) for (const entry of credible) this.#checkClaims(step, entry, sender);
    return credible;
  }

  isIgnored(step: Step): boolean {
    return this.#ignored.has(step);
  }

  takeContradiction(): Violation | undefined {
    const found = this.#found;
    this.#found = undefined;
    return found;
  }

  #report(text: string, evidence: Step): void {
    if (!this.#hasFound) this.#found = { text, evidence: [evidence] };
    this.#hasFound = true;
  }

  /** Whether the first entry of a message is a previous one that is not credible. */
  #doubts(step: Step, first: Entry, sender: Sender): boolean {
    const { kind, prevIndex, prevTerm, lastIndex } = step;
    const statesPrevious = first.index === prevIndex && first.term === prevTerm;
    if (kind !== 'appendEntries' || !statesPrevious || first.value !== undefined) return false;
    const isHeartbeat = lastIndex === prevIndex;
    const own = this.#contradicted(step, first, sender);
    if (own !== undefined) {
      this.#hasWrongHeartbeat ||= isHeartbeat;
      const text = `prevIndex and prevTerm contradict each other: ${told(step)}, but had sent term ${own.term} for it`;
      this.#report(text, own.step);
      return true;
    }
    if (!isHeartbeat || this.#hasWrongHeartbeat) return isHeartbeat;
    if (this.#trustsHeartbeats || sender.held.has(first.index, first.term)) return false;
    this.#claim(step, first, sender);
    return true;
  }

  #claim(step: Step, { index, term }: Entry, { log, commit, committed }: Sender): void {
    const isCommitted = commit >= index;
    const claims = getOrCreate(this.#claims, index, () => new Map<LeaderLog, Claim>());
    if (!claims.get(log)?.isCommitted)
      claims.set(log, { index, term, value: undefined, step, isCommitted });
    if (committed === undefined || committed.term === term) return;
    // A deposed leader may keep entries that were never committed.
    if (!isCommitted && !precedes(committed.step.ballot, step.ballot)) return;
    const text = `a heartbeat's prevTerm is wrong, or a log has diverged: ${told(step)}, but ${committed.step.from} had committed term ${committed.term} for it`;
    this.#report(text, committed.step);
  }

  /** Compares a credible entry with what earlier heartbeats have stated for its index. */
  #checkClaims(step: Step, { index, term }: Entry, sender: Sender): void {
    for (const [log, claim] of this.#claims.get(index) ?? []) {
      if (claim.term === term) continue;
      const binds =
        log === sender.log
          ? !mayBeDeposed(step, [term, sender.term])
          : claim.isCommitted &&
            (sender.commit >= index || precedes(claim.step.ballot, step.ballot));
      if (!binds) continue;
      const text = `a heartbeat's prevTerm is wrong, or a log has diverged: ${told(claim.step)}, but ${step.from} then sent term ${term} for it`;
      this.#report(text, claim.step);
    }
  }

  #contradicted(
    step: Step,
    { index, term }: Entry,
    { log, term: highest, committed }: Sender,
  ): ShownEntry | undefined {
    const versions = log.versionsAt(index);
    if (versions.some((one) => one.term === term)) return undefined;
    if (mayBeDeposed(step, [term, highest, ...versions.map((one) => one.term)])) return undefined;
    const committedTerm = committed?.term ?? term;
    if (versions.length > 0 || committedTerm === term) return versions.at(-1);
    // Since an earlier leadership, only an uncommitted entry may have been replaced.
    return this.#logs
      .get(step.from)
      ?.flatMap((earlier) => earlier.versionsAt(index))
      .find((one) => one.term === committedTerm);
  }
}
