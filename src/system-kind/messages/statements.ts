/**
 * Turns the content of Raft's and Paxos's messages into protocol events. Heartbeats, broadcasts and
 * retransmissions repeat what is known, and give none.
 */

import type { Matched } from '#checkers/invariants/log-event';
import { precedes } from '#checkers/invariants/rank';
import type { MessageKey } from './mapping.ts';
import type { Content, Entry } from './matcher.ts';

type Known = Omit<Entry, 'term'> & { readonly term?: number };

/**
 * What one leader has shown of its log in one term or ballot. It only appends, so the order of its
 * messages does not matter. Its commit index says nothing about the entries of any other log.
 */
class LeaderLog {
  readonly #entries = new Map<number, Known>();
  #uncommitted: Known[] = [];
  #commit = -1;

  /** Returns whether it is new, or differs from what was known. */
  add(entry: Known): boolean {
    const known = this.#entries.get(entry.index);
    if (known && known.term === entry.term && (entry.value ?? known.value) === known.value)
      return false;
    this.#entries.set(entry.index, entry);
    this.#uncommitted.push(entry);
    return true;
  }

  /** Returns the entries that are now first known to be committed. */
  commit(index: number, hasGrown: boolean): Known[] {
    if (index <= this.#commit && !hasGrown) return [];
    this.#commit = Math.max(this.#commit, index);
    const committed = this.#uncommitted.filter((one) => one.index <= this.#commit);
    if (committed.length > 0)
      this.#uncommitted = this.#uncommitted.filter((one) => one.index > this.#commit);
    return committed;
  }
}

/** Of one process in one group. */
export class Statements {
  readonly #node: string;
  readonly #made = new Set<string>();
  /** By term or ballot. */
  readonly #logs = new Map<string, LeaderLog>();
  /** By ballot and slot. */
  readonly #proposed = new Map<string, string>();
  #highestTerm = '';
  #lastAppend: Content | undefined;

  constructor(node: string) {
    this.#node = node;
  }

  of(kind: MessageKey, content: Content, to: string): Matched[] {
    const { ballot = '', slot: index, value } = content;
    switch (kind) {
      case 'requestVote':
        if (!this.#isNew(kind, ballot)) return [];
        // A candidate may ask for votes while it persists its own.
        return [{ ev: 'becomeCandidate', ballot }, this.#vote(ballot, this.#node, false)];
      case 'vote':
        return this.#isNew(kind, ballot, to) ? [this.#vote(ballot, to, true)] : [];
      case 'appendEntries':
        if (content === this.#lastAppend) return [];
        this.#lastAppend = content;
        return this.#append(content);
      case 'appended':
        return this.#report(ballot);
      case 'prepare':
        return index === undefined && this.#isNew(kind, ballot)
          ? [{ ev: 'becomeCandidate', ballot }]
          : [];
      case 'promise':
      case 'accepted': {
        const ev = kind === 'promise' ? 'promised' : kind;
        return this.#isNew(kind, ballot, index) ? [{ ev, ballot, index, isDurable: true }] : [];
      }
      case 'accept':
        return this.#propose(content);
      case 'decide':
        return this.#decide(index, value ?? this.#proposed.get(`${ballot}\n${index}`));
    }
  }

  #isNew(...parts: (string | undefined)[]): boolean {
    return this.#made.size < this.#made.add(parts.join('\n')).size;
  }

  #logOf(ballot: string): LeaderLog {
    if (!this.#logs.has(ballot)) this.#logs.set(ballot, new LeaderLog());
    return this.#logs.get(ballot) as LeaderLog;
  }

  #raiseTerm(term: string): void {
    if (!precedes(term, this.#highestTerm)) this.#highestTerm = term;
  }

  #vote(ballot: string, candidate: string, isDurable: boolean): Matched {
    this.#raiseTerm(ballot);
    return { ev: 'voteGranted', ballot, candidate, isDurable };
  }

  /** Every lower term counts: the first may only have left the node late. */
  #report(ballot: string): Matched[] {
    if (!this.#isNew('appended', ballot) && ballot === this.#highestTerm) return [];
    this.#raiseTerm(ballot);
    return [{ ev: 'termReported', ballot }];
  }

  #append({ ballot = '', entries = [], commit = 0 }: Content): Matched[] {
    const elected = this.#logs.has(ballot) ? [] : [{ ev: 'becomeLeader', ballot, isDurable: true }];
    const log = this.#logOf(ballot);
    const added = entries.filter((entry) => log.add(entry));
    // In a log that begins at index 0, a commit index of 0 may also mean none.
    const committed = log.commit(commit || -1, added.length > 0);
    const eventOf = (ev: string, { index, term, value }: Known): Matched => ({
      ev,
      ballot,
      index: String(index),
      entryTerm: String(term),
      value,
    });
    return [
      ...elected,
      ...added.map((entry) => eventOf('entrySent', entry)),
      ...committed.map((entry) => eventOf('commit', entry)),
    ];
  }

  #propose({ ballot = '', slot: index, value, commit }: Content): Matched[] {
    const key = `${ballot}\n${index}`;
    const isNew = value !== undefined && this.#proposed.get(key) !== value;
    if (isNew) this.#proposed.set(key, value);
    const proposed = isNew ? [{ ev: 'proposed', ballot, index, value }] : [];
    if (commit === undefined) return proposed;
    const log = this.#logOf(ballot);
    // The field may be the last chosen slot, or the first that is not chosen.
    const chosen = log.commit(commit - 1, isNew && log.add({ index: Number(index), value }));
    return [...proposed, ...chosen.flatMap((one) => this.#decide(String(one.index), one.value))];
  }

  #decide(index: string | undefined, value: string | undefined): Matched[] {
    return value !== undefined && this.#isNew('decide', index, value)
      ? [{ ev: 'chosen', index, value }]
      : [];
  }
}
