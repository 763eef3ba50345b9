/**
 * Turns the content of Raft's and Paxos's messages into protocol events. Heartbeats, broadcasts and
 * retransmissions repeat what is known, and give none.
 */

import type { Matched } from '../invariants/log-event.ts';
import { precedes } from '../invariants/rank.ts';
import type { LogChange, ShownEntry } from './leader-log.ts';
import type { Step } from './step.ts';
import { Table } from './table.ts';

/** Of one process in one group. */
export class Statements {
  /** By kind and ballot, or slot: the other details of what it has stated. */
  readonly #made = new Table<Set<string>>();
  /** By ballot and slot. */
  readonly #proposed = new Table<string, string | undefined>();
  #highestTerm = '';

  /** `mayBeStale`: see `Matched`. */
  of(step: Step, change: LogChange, mayBeStale: boolean): Matched[] {
    const { kind, from, to, ballot, slot: index, value } = step;
    switch (kind) {
      case 'requestVote':
        if (!this.#isNew(kind, ballot)) return [];
        // A candidate may ask for votes while it persists its own.
        return [{ ev: 'becomeCandidate', ballot }, this.#vote(ballot, from, false)];
      case 'vote':
        if (!this.#isNew(kind, ballot, to)) return [];
        return [{ ...this.#vote(ballot, to, true), ...(mayBeStale && { mayBeStale }) }];
      case 'appendEntries':
      case 'installSnapshot':
        return this.#append(ballot, change);
      case 'preVote':
      case 'rejected':
        return [];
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
        return this.#propose(step, change);
      case 'decide':
        return this.#decide(index, value ?? this.#proposed.get(ballot, index));
    }
  }

  #isNew(kind: string, subject = '', detail = ''): boolean {
    const made = this.#made.getOrCreate(kind, subject, () => new Set());
    return made.size < made.add(detail).size;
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

  #append(ballot: string, { added, committed }: LogChange): Matched[] {
    const events: Matched[] = this.#isNew('leader', ballot)
      ? [{ ev: 'becomeLeader', ballot, isDurable: true }]
      : [];
    const eventOf = (ev: string, { index, term, value }: ShownEntry): Matched => ({
      ev,
      ballot,
      index: String(index),
      entryTerm: String(term),
      value,
    });
    for (const entry of added) events.push(eventOf('entrySent', entry));
    for (const entry of committed) events.push(eventOf('commit', entry));
    return events;
  }

  #propose({ ballot, slot: index, value }: Step, { committed }: LogChange): Matched[] {
    const isNew = value !== undefined && this.#proposed.get(ballot, index) !== value;
    if (isNew) this.#proposed.set(ballot, index, value);
    const events: Matched[] = isNew ? [{ ev: 'proposed', ballot, index, value }] : [];
    for (const one of committed) events.push(...this.#decide(String(one.index), one.value));
    return events;
  }

  #decide(index: string | undefined, value: string | undefined): Matched[] {
    return value !== undefined && this.#isNew('decide', index, value)
      ? [{ ev: 'chosen', index, value }]
      : [];
  }
}
