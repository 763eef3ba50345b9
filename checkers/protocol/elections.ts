/**
 * Raft's elections and the first phase of Paxos, and what they reveal about quorums. The voters are
 * the nodes that a candidate asks, so learners and clusters that form by joining need no
 * declaration.
 */

import { getOrCreate } from '#packages/core/maps';
import { precedes } from '../invariants/rank.ts';
import type { Step } from './step.ts';
import { Table } from './table.ts';
import type { Uncertainty } from './uncertainty.ts';

export interface Election {
  readonly first: Step;
  /** With the candidate. */
  readonly asked: Set<string>;
  /** By voter: the requests that have reached it. */
  readonly requests: Map<string, Step[]>;
  /** By voter: its first vote or promise that has arrived. */
  readonly grants: Map<string, Step>;
}

export type Phase = 'election' | 'replication';

/**
 * `flexible`: less than a majority, but it intersects each quorum that the other phase has used.
 */
export type Sufficiency = 'majority' | 'flexible' | 'none';

const nobody: ReadonlySet<string> = new Set();

export class Elections {
  readonly #uncertainty: Uncertainty;
  /** By candidate and ballot, and then by slot. */
  readonly #all = new Table<Map<string, Election>>();
  /** By proposer and ballot: the acceptors that have promised it for any slot. */
  readonly #promisers = new Table<Set<string>>();
  /** By voter and term: the first candidate that it voted for. */
  readonly #votes = new Table<string>();
  /** By candidate: the last vote that has reached it, for any term. */
  readonly lastVotes = new Map<string, Step>();
  /** By candidate and voter: the term of the last request that has arrived. */
  readonly #lastAsked = new Table<string>();
  /** By candidate: the most nodes that it has asked at once. */
  readonly #widest = new Map<string, ReadonlySet<string>>();
  /** The same before anything was replicated, when all nodes have the same configuration. */
  #founders = nobody;
  #isFounded = false;
  readonly #smallest: Record<Phase, number> = { election: Infinity, replication: Infinity };

  constructor(uncertainty: Uncertainty) {
    this.#uncertainty = uncertainty;
  }

  /** One without a slot covers all slots. */
  of(node: string, ballot: string, slot?: string): Election | undefined {
    const slots = this.#all.get(node, ballot);
    return slots?.get(slot ?? '') ?? slots?.get('');
  }

  sent(step: Step): void {
    const { kind, from, to, ballot, slot = '' } = step;
    if (kind === 'appendEntries' || kind === 'accept') this.#isFounded = true;
    if (kind === 'vote' || kind === 'requestVote')
      this.#votes.getOrCreate(from, ballot, () => (kind === 'vote' ? to : from));
    if (kind !== 'requestVote' && kind !== 'prepare') return;
    const slots = this.#all.getOrCreate(from, ballot, () => new Map());
    const { asked } = getOrCreate(slots, slot, () => ({
      first: step,
      asked: new Set([from]),
      requests: new Map(),
      grants: new Map(),
    }));
    asked.add(to);
    if (this.count(asked) <= this.count(this.votersOf(from))) return;
    this.#widest.set(from, asked);
    if (!this.#isFounded) this.#founders = asked;
  }

  arrived(step: Step): void {
    const { kind, from, to, ballot, slot } = step;
    if (kind === 'vote' || kind === 'promise') {
      const grants = this.of(to, ballot, slot)?.grants;
      if (grants?.has(from) === false) grants.set(from, step);
      if (kind === 'vote') this.lastVotes.set(to, step);
      if (slot !== undefined) this.#promisers.getOrCreate(to, ballot, () => new Set()).add(from);
    } else if (kind === 'requestVote' || kind === 'prepare') {
      if (kind === 'requestVote') this.#lastAsked.set(from, to, ballot);
      const { requests } = this.of(from, ballot, slot) as Election;
      const known = getOrCreate(requests, to, () => []);
      const last = known.at(-1);
      if (!last || last.lastIndex !== step.lastIndex || last.lastTerm !== step.lastTerm)
        known.push(step);
    }
  }

  /** Whether a vote may respond to a request of a higher term than it states. */
  mayBeStale({ kind, from, to, ballot, request }: Step): boolean {
    if (kind !== 'vote' || request !== undefined) return false;
    return precedes(ballot, this.#lastAsked.get(to, from) ?? ballot);
  }

  /** Pass the result to `count`. */
  votersOf(node: string): ReadonlySet<string> {
    const own = this.#widest.get(node) ?? nobody;
    return own.size > this.#founders.size ? own : this.#founders;
  }

  /** A lower bound for every configuration, since any node may lag behind a membership change. */
  count(voters: ReadonlySet<string>): number {
    const { reconfigured } = this.#uncertainty;
    let count = voters.size;
    for (const node of reconfigured) if (voters.has(node)) count -= 1;
    return count;
  }

  /** The node itself, and all whose grant may have reached it. */
  supporters(node: string, election: Election | undefined): string[] {
    const nodes = [node];
    if (election === undefined) return nodes;
    const { first, asked, requests, grants } = election;
    const add = (voter: string): unknown => nodes.includes(voter) || nodes.push(voter);
    for (const voter of grants.keys()) add(voter);
    if (this.#uncertainty.isAssuming)
      for (const [voter, steps] of requests)
        if (!grants.has(voter) && this.#mayBeGranted(steps[0])) add(voter);
    // An acceptor may extend its promise to all later slots, and is then not asked again.
    for (const voter of this.#promisers.get(node, first.ballot) ?? nobody)
      if (!asked.has(voter)) add(voter);
    return nodes;
  }

  /** A phase has completed with at most `count` nodes. One alone may be due to a mapping. */
  completed(phase: Phase, count: () => number): void {
    // No later count could lower it.
    if (this.#smallest[phase] === 2) return;
    const size = this.#uncertainty.assuming(count);
    if (size > 1) this.#smallest[phase] = Math.min(this.#smallest[phase], size);
  }

  /**
   * The size of the configuration that is most favourable to these supporters: the `unchanged`
   * voters, and the reconfigured nodes among the supporters, which count only if they are voters.
   */
  configurationFor(supporters: readonly string[], unchanged: number): number {
    const { reconfigured } = this.#uncertainty;
    if (reconfigured.size === 0) return unchanged;
    return unchanged + supporters.filter((node) => reconfigured.has(node)).length;
  }

  /** `unchanged` is the result of `count`. */
  sufficiency(phase: Phase, supporters: readonly string[], unchanged: number): Sufficiency {
    const [size, voters] = [supporters.length, this.configurationFor(supporters, unchanged)];
    if (2 * size > voters) return 'majority';
    const { reconfigured, toleratesMinority } = this.#uncertainty;
    const other = Math.min(
      // Each configuration may have its own sizes.
      reconfigured.size > 0
        ? Infinity
        : this.#smallest[phase === 'election' ? 'replication' : 'election'],
      toleratesMinority ? Math.floor(voters / 2) + 1 : Infinity,
    );
    return size > 0 && size + other > voters ? 'flexible' : 'none';
  }

  /** Whether any of these may have been a quorum. Less than a majority needs an excuse. */
  hasQuorum(all: Iterable<Sufficiency>): boolean {
    let isFlexible = false;
    for (const one of all) {
      if (one === 'majority') return true;
      isFlexible ||= one === 'flexible';
    }
    return isFlexible && this.#uncertainty.assumes('flexible-quorum');
  }

  /** Whether an unmapped message may have granted this request. */
  #mayBeGranted(request: Step | undefined): boolean {
    if (request === undefined) return false;
    const { from, to, ballot, arrivedAfter } = request;
    const isFree = (this.#votes.get(to, ballot) ?? from) === from;
    return isFree && this.#uncertainty.mayHaveHeard(from, arrivedAfter, to);
  }
}
