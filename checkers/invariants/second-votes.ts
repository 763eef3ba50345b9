/**
 * Tells what a node was when it cast a second vote in a term. A leader or a follower may elect two
 * leaders that way. A candidate that has given up violates Raft too, but its first vote elects
 * nobody.
 */

import { getOrCreate } from '#packages/core/maps';
import type { LogEvent } from './log-event.ts';

export interface SecondVote {
  /** The vote that the last event contradicts, any election of the voter, and that event. */
  readonly events: readonly [LogEvent, ...LogEvent[]];
  /** Continues the explanation. */
  readonly role: string;
  readonly variant?: 'defeated candidate';
  readonly safeDesign?: string;
}

const termOf = ({ node, group, ballot }: LogEvent): string => `${node}\n${group}\n${ballot}`;

export class SecondVotes {
  /** By node and term: the first event that shows it as the leader. */
  readonly #elections = new Map<string, LogEvent>();
  /** By source, candidate and term: its first vote for another node. */
  readonly #concessions = new Map<string, LogEvent>();

  observe(event: LogEvent): void {
    if (event.ev === 'becomeLeader') getOrCreate(this.#elections, termOf(event), () => event);
  }

  classify(first: LogEvent, second: LogEvent): SecondVote {
    const election = this.#elections.get(termOf(second));
    if (election)
      return { events: [first, election, second], role: ', although it had won that term' };
    if (first.candidate !== first.node) return { events: [first, second], role: '' };
    const key = `${second.message && 'sent'} ${termOf(second)}`;
    const concession = getOrCreate(this.#concessions, key, () => second);
    if (concession.candidate !== second.candidate)
      return { events: [concession, second], role: '' };
    return {
      events: [first, second],
      role: ', as a candidate that had not won',
      variant: 'defeated candidate',
      safeDesign: 'a candidate that gives up may withdraw its own vote',
    };
  }
}
