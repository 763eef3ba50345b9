/**
 * The model of one consensus group: what each node must and may know. Invariants, rules and the
 * viewer's logs all come from it.
 *
 * A message may leave its node long after it was composed, so the order of sending proves nothing.
 * But a response was composed after its request arrived, and thus after everything that the node
 * had sent by then.
 */

import { getOrCreate } from '#packages/core/maps';
import type { Matched } from '../invariants/log-event.ts';
import { precedes } from '../invariants/rank.ts';
import { paxosRules, raftRules } from './all.ts';
import { Applied } from './applied.ts';
import { Elections } from './elections.ts';
import { type LogChange, noChange } from './leader-log.ts';
import { PaxosState } from './paxos/state.ts';
import { commitOwnTerm, commitQuorum } from './raft/commit-rules.ts';
import { candidateLog } from './raft/election-rules.ts';
import { contradictedTerm } from './raft/previous-terms.ts';
import { RaftState } from './raft/state.ts';
import { Truncations } from './raft/truncations.ts';
import type { Arrival } from './rule.ts';
import type { RuleChecker } from './rule-checker.ts';
import { Statements } from './statements.ts';
import { type Entry, isPaxos, requestKinds, type Step } from './step.ts';
import { Table } from './table.ts';
import type { Uncertainty } from './uncertainty.ts';

function lower(table: Table<number>, row: string, column: string, value: number): void {
  if (value < (table.get(row, column) ?? Infinity)) table.set(row, column, value);
}

const rulesOfReceivedEntries = [candidateLog, commitQuorum, commitOwnTerm];

export class Group {
  readonly raft: RaftState;
  readonly paxos: PaxosState;
  readonly applied = new Applied();
  readonly #elections: Elections;
  readonly #rules: RuleChecker;
  readonly #truncations = new Truncations();
  /** By node, for its current process. */
  readonly #statements = new Map<string, Statements>();
  /**
   * Of the first copy of each request, since a node may repeat its response to that one. By kind
   * and receiver, and then by ballot and slot. An acceptor may respond to the learners, but a vote
   * goes to its candidate, which takes the place of the slot.
   */
  readonly #arrivals = new Table<Table<number>>();
  /** By node: the highest term or ballot of the appends and proposals that have arrived. */
  readonly #highest = new Map<string, string>();

  constructor(uncertainty: Uncertainty, rules: RuleChecker) {
    this.#elections = new Elections(uncertainty);
    this.raft = new RaftState(this.#elections, uncertainty, this.applied);
    this.paxos = new PaxosState(this.#elections, uncertainty, this.applied);
    this.#rules = rules;
  }

  /** `after`: how many messages have been sent. */
  started(node: string, after: number): void {
    this.raft.replica(node).startedAfter = after;
    this.#statements.delete(node);
  }

  /** How many messages had been sent when the first request arrived that this may respond to. */
  requestedAfter({ kind, from, to, ballot, slot = '' }: Step): number | undefined {
    const requests = this.#arrivals.get(requestKinds[kind] ?? kind, from);
    const known = requests?.get(ballot, kind === 'vote' ? to : slot);
    if (known !== undefined || kind !== 'accepted') return known;
    // A proposer tells the learners of its own acceptance, for which no request is seen.
    return this.paxos.slot(slot).proposals.get(ballot)?.first.from === from ? 0 : undefined;
  }

  /** Checks a message against the rules, and records it. */
  sent(step: Step, entries: readonly Entry[] = []): LogChange {
    const { kind, from } = step;
    // A deposed leader's thread may send the commit index that it learned from its successor.
    const commit = step.commit && this.#hasSeenHigher(from, step) ? undefined : step.commit;
    let change = noChange;
    this.#elections.sent(step);
    if (isPaxos(kind)) {
      if (kind === 'accept' || kind === 'decide') change = this.paxos.show(step, commit);
      this.#rules.check(paxosRules, step, this.paxos);
      this.paxos.sent(step);
      return change;
    }
    // In a log that begins at index 0, a commit index of 0 may also mean none.
    if (kind === 'appendEntries' || kind === 'installSnapshot')
      change = this.raft.show(step, entries, commit || -1);
    else if (kind !== 'rejected') this.raft.catchUp(from);
    const contradiction = this.raft.previousTerms.takeContradiction();
    if (contradiction) this.#rules.report(contradictedTerm, step, contradiction);
    this.#rules.check(raftRules, step, this.raft);
    // `acknowledged-match` cannot judge it, so nothing has yet allowed for an unmapped snapshot.
    if (kind === 'appended' && !(step.isSuccess && (step.request ?? step.lastIndex) !== undefined))
      this.#rules.assume(rulesOfReceivedEntries, () => this.raft.catchUp(from));
    this.raft.sent(step);
    return change;
  }

  /** The protocol events of a message that `sent` has recorded. */
  eventsOf(step: Step, change: LogChange): Matched[] {
    const statements = getOrCreate(this.#statements, step.from, () => new Statements());
    const events = statements.of(step, change, this.#elections.mayBeStale(step));
    return this.#truncations.record(step, this.raft)
      ? [...events, { ev: 'conflictTruncated' }]
      : events;
  }

  arrived(arrival: Arrival): void {
    const { step, after } = arrival;
    const { kind, from, to, ballot, slot, arrivedAfter = after } = step;
    this.#elections.arrived(step);
    if (isPaxos(kind)) this.paxos.arrived(arrival);
    else this.raft.arrived(arrival);
    if (requestKinds[kind] !== undefined) return;
    if ((kind === 'appendEntries' || kind === 'accept') && !this.#hasSeenHigher(to, step))
      this.#highest.set(to, ballot);
    const requests = this.#arrivals.getOrCreate(kind, to, () => new Table());
    lower(requests, ballot, kind === 'requestVote' ? from : '', arrivedAfter);
    if (slot !== undefined) lower(requests, ballot, slot, arrivedAfter);
  }

  #hasSeenHigher(node: string, { ballot }: Step): boolean {
    return precedes(ballot, this.#highest.get(node) ?? ballot);
  }
}
