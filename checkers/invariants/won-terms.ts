/**
 * A node that has led a term never campaigns or votes in it, or in an earlier one. Otherwise it
 * could win the term again, and append other entries under the same indexes.
 *
 * Only later processes are compared: the winner's own threads may still be asking for votes.
 * Leading the term again without an election is allowed, as in openraft.
 */

import type { Fact, Rule } from './facts.ts';
import type { LogEvent } from './log-event.ts';
import { isBelow, ranksOf } from './rank.ts';

const steps = ['becomeCandidate', 'voteGranted'];

const verbs: Readonly<Record<string, string>> = {
  becomeCandidate: 'campaigned for',
  voteGranted: 'voted in',
  becomeLeader: 'was elected in',
};

const rule: Rule = {
  invariant: 'I8',
  form: 'monotonic',
  per: 'node',
  key: [],
  value: 'ballot',
  needs: ['ballot'],
  explain: (a, b) => `${b.node} ${verbs[b.ev]} term ${b.ballot} after it led term ${a.ballot}`,
};

/** A pre-candidate may log its current term. */
const preVote = /pre[-_ ]?(?:vot|candidate|elect)/i;

function factOf(event: LogEvent, step: string): Fact {
  const { ballot: value = '', message, group } = event;
  const rank = ranksOf(value).at(-1);
  const key = ['led', message && 'sent', step, rank?.format, group].join('\n');
  return { rule, event, key, value, rank };
}

/** Of one process. */
export class WonTerms {
  /** By key: the term of the latest step. */
  readonly #latest = new Map<string, string>();

  /**
   * Returns what binds later processes if the event is a victory, and any conflict with the facts
   * that earlier processes have `kept`.
   */
  observe(
    event: LogEvent,
    kept: ReadonlyMap<string, Fact>,
  ): { won: Fact[]; conflict?: readonly [earlier: Fact, later: Fact] } | undefined {
    if (!Object.hasOwn(verbs, event.ev)) return undefined;
    const { ev, ballot, message, line = '' } = event;
    if (ballot === undefined || event.isPaxos) return undefined;
    if (ev === 'becomeLeader') return this.#win(event, kept);
    if (!message && preVote.test(line)) return undefined;
    const fact = factOf(event, ev);
    this.#latest.set(fact.key, ballot);
    const led = kept.get(fact.key);
    if (!led || !fact.rank) return undefined;
    // A restarted node may log the vote that it has restored.
    const isRepeat = ballot === led.value && (message !== undefined || ev === 'becomeCandidate');
    return isRepeat || isBelow(fact.rank, led.rank)
      ? { won: [], conflict: [led, fact] }
      : undefined;
  }

  #win(event: LogEvent, kept: ReadonlyMap<string, Fact>): ReturnType<WonTerms['observe']> {
    const facts = steps.map((step) => factOf(event, step));
    if (event.message) return { won: facts };
    // A line may have the term before its increment. One that named the term that was won does not.
    const won = facts.filter(({ key, value }) => this.#latest.get(key) === value);
    for (const fact of won) {
      const led = kept.get(fact.key);
      if (led?.value === fact.value) return { won, conflict: [led, fact] };
    }
    return { won };
  }
}
