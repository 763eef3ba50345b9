/** What the nodes of one Paxos group must have accepted, and may know to be chosen. */

import { getOrCreate, pushTo } from '#packages/core/maps';
import { precedes } from '../../invariants/rank.ts';
import type { Applied } from '../applied.ts';
import type { Election, Elections, Sufficiency } from '../elections.ts';
import { LeaderLog, type LogChange, noChange } from '../leader-log.ts';
import type { Arrival } from '../rule.ts';
import type { Step } from '../step.ts';
import { Table } from '../table.ts';
import type { Uncertainty } from '../uncertainty.ts';

export interface Proposal {
  readonly first: Step;
  /** By acceptor: the first request that has reached it. */
  readonly requests: Map<string, Step>;
  /** By acceptor: its first acceptance that has reached any node. */
  readonly acceptances: Map<string, Step>;
  /** The nodes that such an acceptance has reached. Each may add its own. */
  readonly learners: Set<string>;
}

export class Slot {
  /** By ballot. */
  readonly proposals = new Map<string, Proposal>();
  /** The nodes that have received a response or a decision for it. */
  readonly learners = new Set<string>();
  /** By acceptor: its latest message that has arrived, and that may imply earlier acceptances. */
  readonly lastReport = new Map<string, number>();
  isDecided = false;
}

/** Searching more ballots of a slot at every message would take quadratic time. */
const searchedMax = 100;

export class PaxosState {
  readonly elections: Elections;
  /** The slots that the current message is the first to announce as chosen. */
  announced: readonly string[] = [];
  readonly uncertainty: Uncertainty;
  readonly #applied: Applied;
  /** The empty name stands for all slots. */
  readonly #slots = new Map<string, Slot>();
  /** By node and slot: the acceptance with the highest ballot. */
  readonly #accepted = new Map<string, Map<string, Step>>();
  /** By node and slot. */
  readonly #prepared = new Map<string, Election[]>();
  /** By proposer and slot: the last promise that arrived after it had left that ballot. */
  readonly latePromises = new Table<Arrival>();
  readonly #promised = new Set<string>();
  /** By node and ballot. */
  readonly #logs = new Table<LeaderLog>();
  /** Whether a message about one slot may also tell which others are accepted or chosen. */
  #spansSlots = false;

  constructor(elections: Elections, uncertainty: Uncertainty, applied: Applied) {
    this.#applied = applied;
    this.elections = elections;
    this.uncertainty = uncertainty;
  }

  slot(name = ''): Slot {
    return getOrCreate(this.#slots, name, () => new Slot());
  }

  voters(node: string): number {
    return this.elections.count(this.elections.votersOf(node));
  }

  /**
   * The acceptors of which any node may have heard. A `learner` also knows its own acceptance, as
   * does a node that has applied the slot.
   */
  acceptors({ first, requests, acceptances }: Proposal, learner?: string): string[] {
    const nodes = new Set([first.from, ...acceptances.keys()]);
    for (const [node, request] of requests) {
      if (nodes.has(node)) continue;
      const isReported = [this.slot(first.slot), this.slot()].some(
        ({ lastReport }) => (lastReport.get(node) ?? 0) > (request.arrivedAfter ?? 0),
      );
      const mayHaveHeard = (one = request.from): boolean =>
        this.uncertainty.mayHaveHeard(one, request.arrivedAfter, node);
      const isOwn = node === learner || this.#hasApplied(node, first.slot);
      if (isOwn || isReported || mayHaveHeard() || mayHaveHeard(learner)) nodes.add(node);
    }
    return [...nodes];
  }

  /** Returns the further acceptors to which an unmapped message may have made the same proposal. */
  askedOtherwise({ from, ballot, slot }: Step, known: readonly string[]): string[] {
    const election = this.uncertainty.isAssuming && this.elections.of(from, ballot, slot);
    if (!election) return [];
    const { number } = election.first;
    return [...election.asked].filter(
      (node) =>
        !known.includes(node) &&
        this.uncertainty.mayHaveHeard(node, number, from) &&
        this.uncertainty.mayHaveHeard(from, number, node),
    );
  }

  replication(proposal: Proposal, learner?: string): Sufficiency {
    const acceptors = this.acceptors(proposal, learner);
    return this.elections.sufficiency('replication', acceptors, this.voters(proposal.first.from));
  }

  mayBeChosen(slot: string | undefined): boolean {
    if (!slot) return false;
    const { isDecided, proposals } = this.slot(slot);
    if (isDecided) return true;
    // A step that then seems unjustified gets a second check, with the whole search.
    if (proposals.size > searchedMax && !this.uncertainty.isAssuming) return false;
    return this.elections.hasQuorum(
      proposals
        .values()
        .flatMap((one) =>
          [one.first.from, ...one.learners].map((node) => this.replication(one, node)),
        ),
    );
  }

  /** The acceptances that the node must remember: of one slot, or else of all. */
  mustRemember(node: string, slot: string | undefined): Step[] {
    const all = this.#accepted.get(node);
    if (all === undefined || this.uncertainty.reconfigured.has(node)) return [];
    const steps = slot === undefined ? [...all.values()] : [all.get(slot) ?? []].flat();
    return steps.filter((step) => !this.#mayKnowChosen(node, step));
  }

  /**
   * Whether a response may refuse a lower ballot of its receiver by stating the ballot of another
   * proposer, as in "Paxos Made Moderately Complex".
   */
  mayBePreemption({ kind, from, to, ballot, slot }: Step): boolean {
    const { proposals } = this.slot(slot);
    if (proposals.get(ballot)?.first.from === to || this.elections.of(to, ballot, slot))
      return false;
    if (kind === 'promise') return this.elections.of(from, ballot, slot) !== undefined;
    return proposals
      .values()
      .some(
        ({ first, requests }) =>
          first.from === to && requests.has(from) && precedes(first.ballot, ballot),
      );
  }

  hasPromised({ from, ballot, slot }: Step): boolean {
    return this.#promised.has(`${from} ${ballot}\n${slot}`);
  }

  /** Whether the proposer may have accepted its own value after `ballot`, without sending it. */
  mayHaveProposedAfter({ from, slot }: Pick<Step, 'from' | 'slot'>, ballot: string): boolean {
    const { elections } = this;
    const all = this.#prepared.get(`${from} ${slot}`) ?? this.#prepared.get(`${from} `) ?? [];
    const support = all
      .slice(all.findLastIndex(({ first }) => !precedes(ballot, first.ballot)) + 1)
      .filter(({ first }) => !this.slot(slot).proposals.has(first.ballot))
      .map((one) => elections.supporters(from, one))
      .map((nodes) => elections.sufficiency('election', nodes, this.voters(from)));
    return elections.hasQuorum(support);
  }

  /** Records a proposal or a decision, before the rules check it. */
  show(step: Step, commit: number | undefined): LogChange {
    const { kind, from, ballot, slot, value } = step;
    if (kind === 'decide') {
      this.#announce([slot ?? '']);
      return noChange;
    }
    const create = () => ({
      first: step,
      requests: new Map(),
      acceptances: new Map(),
      learners: new Set<string>(),
    });
    getOrCreate(this.slot(slot).proposals, ballot, create);
    if (commit === undefined) return noChange;
    this.#spansSlots = true;
    const log = this.#logs.getOrCreate(from, ballot, () => new LeaderLog());
    const entries = value === undefined ? [] : [{ index: Number(slot), term: undefined, value }];
    // The field may be the last chosen slot, or the first that is not chosen.
    const change = log.show(step, entries, commit - 1);
    this.#announce(change.committed.map(({ index }) => String(index)));
    return change;
  }

  /** Call it after the rules. */
  sent(step: Step): void {
    const { kind, from, ballot, slot } = step;
    const election = this.elections.of(from, ballot, slot);
    if (election?.first === step) {
      pushTo(this.#prepared, `${from} ${slot ?? ''}`, election);
      this.#spansSlots ||= slot === undefined;
    } else if (kind === 'accept' && election)
      this.elections.completed('election', () => this.elections.supporters(from, election).length);
    else if (kind === 'promise') this.#promise(step);
    else if (kind === 'accepted' && !this.mayBePreemption(step)) {
      const all = getOrCreate(this.#accepted, from, () => new Map<string, Step>());
      const known = all.get(slot ?? '');
      if (!known || precedes(known.ballot, ballot)) all.set(slot ?? '', step);
    }
    for (const name of this.announced) {
      const decided = this.slot(name);
      const sizeOf = (one: Proposal): number => this.acceptors(one, from).length;
      this.elections.completed('replication', () =>
        Math.max(0, ...decided.proposals.values().map(sizeOf)),
      );
      decided.isDecided = true;
      decided.learners.add(from);
    }
    this.announced = [];
  }

  arrived(arrival: Arrival): void {
    const { step } = arrival;
    const { kind, from, to, ballot, number } = step;
    if (kind === 'prepare') return;
    const latest = kind === 'promise' && this.#prepared.get(`${to} ${step.slot ?? ''}`)?.at(-1);
    if (latest && precedes(ballot, latest.first.ballot))
      this.latePromises.set(to, step.slot ?? '', arrival);
    const slot = this.slot(step.slot);
    const { requests, acceptances, learners } = slot.proposals.get(ballot) ?? {};
    if (kind === 'accept') {
      if (requests?.has(to) === false) requests.set(to, step);
      return;
    }
    slot.learners.add(to);
    if (kind === 'accepted') learners?.add(to);
    if (kind === 'accepted' && acceptances?.has(from) === false) acceptances.set(from, step);
    const isCumulative = kind === 'accepted' && (this.#spansSlots || step.slot === undefined);
    if (kind !== 'promise' && !isCumulative) return;
    const { lastReport } = isCumulative ? this.slot() : slot;
    lastReport.set(from, Math.max(number, lastReport.get(from) ?? 0));
  }

  #announce(slots: readonly string[]): void {
    this.announced = slots.filter((name) => !this.slot(name).isDecided);
  }

  #hasApplied(node: string, slot: string | undefined): boolean {
    return this.#applied.covers(node, Number(slot));
  }

  /** A node may discard what it accepted for a chosen slot, and a proposer may skip that slot. */
  #mayKnowChosen(node: string, { slot }: Step): boolean {
    if (!this.mayBeChosen(slot)) return false;
    if (this.#hasApplied(node, slot)) return true;
    const { learners, proposals } = this.slot(slot);
    const [earliest] = proposals.values();
    const since = earliest?.first.number ?? 0;
    return this.#spansSlots || learners.has(node) || this.uncertainty.mayHaveHeard(node, since);
  }

  #promise({ from, ballot, slot }: Step): void {
    this.#promised.add(`${from} ${ballot}\n${slot}`);
    // Otherwise every promise would visit the whole log.
    const all = slot === undefined ? this.#accepted.get(from) : undefined;
    for (const [name, step] of all ?? []) {
      if (!this.mayBeChosen(name)) continue;
      this.slot(name).proposals.get(step.ballot)?.acceptances.set(from, step);
      all?.delete(name);
    }
  }
}
