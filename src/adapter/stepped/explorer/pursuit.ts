/**
 * Tries to turn a lead into a visible failure. A lead is a step that violated a protocol rule, but
 * has done no harm yet. A pursuit lets that step take effect, then forces a series of elections
 * with chosen candidates and quorums, and sends requests to the last winner.
 *
 * Time advances in strides of a few beats, and a beat is a tenth of an election timeout.
 */

import { bystandersOf, cutsFor, drawSuccession } from '../../../system-kind/succession.ts';
import type { ClientOperation } from './clients.ts';
import { canCrash, canPartition, crashOf, jump, type MoveContext, partition } from './moves.ts';
import type { EpisodeNode } from './node.ts';
import { beatsPerTimeout } from './setup.ts';

/**
 * How the winner of a forced election is treated. A `serving` winner gets reads and updates. An
 * `idle` one gets none, and is deposed as soon as it applies an inherited entry. A `stranded` one
 * is isolated at once, and gets updates that will conflict with the logs of later winners.
 */
type Treatment = 'serving' | 'idle' | 'stranded';

const treatments: readonly Treatment[] = ['serving', 'idle', 'stranded', 'stranded'];

/** A winner keeps its quorum for this many strides, which suffice to repair a follower's log. */
const stridesAsLeader = 3;

/** The length of a stride without a clock jump, which is a typical interval between heartbeats. */
const strideBeats = 3;

/** One forced election. */
interface Election {
  readonly candidate: EpisodeNode;
  readonly voters: readonly EpisodeNode[];
  readonly treatment: Treatment;
  /** The candidate's applied index, and the highest term in its quorum, when the election began. */
  readonly applied: number;
  readonly term: number;
  /** The number of strides after which the pursuit gives up on this candidate. */
  stridesLeft: number;
  /** The number of consecutive strides in which the candidate has led. */
  stridesLed: number;
}

/**
 * Returns whether the candidate leads. The terms are compared because a deposed leader may not know
 * of its successor yet.
 */
const hasWon = ({ candidate, voters }: Election): boolean =>
  candidate.role === 'leader' && voters.every(({ term }) => term <= candidate.term);

/**
 * A candidate is given up after this many terms without a win, since its voters presumably reject
 * its log.
 */
const hopelessTerms = 3;

const isOver = ({ candidate, term, stridesLeft, stridesLed }: Election): boolean =>
  stridesLeft <= 0 ||
  stridesLed === stridesAsLeader ||
  (candidate.role === 'candidate' && candidate.term >= term + hopelessTerms);

export class Pursuit {
  /** The time at which the pursuit begins. Until then, the adversary makes its usual moves. */
  readonly startMs: number;
  readonly #context: MoveContext;
  /** Reads of the keys that were in use when the lead occurred. */
  readonly #reads: readonly ClientOperation['op'][];
  /** The names of the node that caused the lead, and of the candidates so far. */
  readonly #earlierNodes: string[];
  /** The number of deliveries before the first election, which let the lead's step take effect. */
  #deliveriesLeft: number;
  #electionsLeft: number;
  #election: Election | undefined;

  constructor(context: MoveContext, culprit: string | undefined) {
    const { rng, nodes, state, beatMs } = context.queue;
    this.startMs = state.elapsedMs + rng.sometimes(0.25, 2, 6 * beatsPerTimeout) * beatMs;
    this.#context = context;
    this.#reads = context.requests.reads(3);
    this.#earlierNodes = culprit === undefined ? [] : [culprit];
    this.#deliveriesLeft = rng.pick([0, 0, 1, 2, nodes.length, 4 * nodes.length]);
    this.#electionsLeft = rng.pick([1, 2, 4, 8, 12]);
  }

  /**
   * Call this before planning each delivery. It may instead plan the first election, or isolate a
   * winner that has led for long enough.
   */
  beforeDelivery(): void {
    const election = this.#election;
    if (election === undefined) {
      if (this.#deliveriesLeft-- <= 0) this.#forceElection();
      return;
    }
    const { queue, requests } = this.#context;
    const { candidate, treatment, applied, stridesLeft } = election;
    if (stridesLeft <= 0 || treatment === 'serving' || !hasWon(election)) return;
    if (treatment === 'idle' && candidate.applied === applied) return;
    partition(queue, { shape: 'isolate', direction: 'both' }, [candidate]);
    // A long uncommitted suffix needs several appends, of which a follower may get only the first.
    const updates = treatment === 'stranded' ? queue.rng.pick([1, 1, 4, 24]) : 0;
    for (let left = updates; left > 0; left -= 1) queue.invoke(candidate, requests.update());
    election.stridesLeft = 0;
  }

  /** Plans the next stride. Returns false after the last election. */
  advance(): boolean {
    const { queue, requests } = this.#context;
    const election = this.#election;
    if (!election || isOver(election)) return this.#forceElection();
    election.stridesLeft -= 1;
    const { candidate, treatment } = election;
    const leads = hasWon(election) || queue.state.setup.isLeaderless;
    election.stridesLed = leads ? election.stridesLed + 1 : 0;
    // The reads reveal an entry that the winner lacks, and the update takes that entry's index.
    if (leads && treatment === 'serving' && election.stridesLed % 2 === 1)
      for (const op of [...this.#reads, requests.update()]) queue.invoke(candidate, op);
    const jumpsClock = !leads && queue.allows('clock');
    if (jumpsClock) jump(queue, [candidate], 2 * beatsPerTimeout);
    queue.pass(jumpsClock ? 1 : strideBeats);
    return true;
  }

  /**
   * Draws a candidate and its voters, and keeps the other nodes out of their election. Returns
   * false if no election is left.
   */
  #forceElection(): boolean {
    const { queue } = this.#context;
    const { rng, nodes, state } = queue;
    if (this.#electionsLeft-- <= 0) return false;
    const names = nodes.map(({ name }) => name);
    const succession = drawSuccession((bound) => rng.below(bound), names, this.#earlierNodes);
    const named = (some: readonly string[]) => nodes.filter(({ name }) => some.includes(name));
    const candidate = state.nodeOf(succession.candidate) as EpisodeNode;
    const [voters, bystanders] = [named(succession.voters), named(bystandersOf(succession, names))];
    const cuts = cutsFor(succession, names);
    const usesPartition = canPartition(state.setup) && cuts.length > 0;
    queue.healAll();
    if (usesPartition) partition(queue, { shape: 'graph', direction: 'both', cuts }, nodes);
    else if (canCrash(state.setup)) queue.inject(crashOf(queue), bystanders);
    else if (queue.allows('pause')) queue.inject({ kind: 'pause' }, bystanders);
    // A restart makes a deposed leader campaign, and reveals what a voter has not persisted.
    const restarted = [
      ...(rng.chance(candidate.role === 'leader' ? 0.7 : 0.15) ? [candidate] : []),
      ...(rng.chance(0.3) ? voters : []),
    ];
    if (canCrash(state.setup) && restarted.length > 0)
      queue.inject(crashOf(queue, true), restarted, 0);
    const treatment = this.#electionsLeft > 0 && usesPartition ? rng.pick(treatments) : 'serving';
    // Some elections get more strides, because voters with a lease refuse every candidate for a
    // whole election timeout.
    const stridesLeft = queue.allows('clock')
      ? rng.pick([8, 8, 8, 2 * beatsPerTimeout])
      : 2 * beatsPerTimeout;
    const term = Math.max(candidate.term, ...voters.map((one) => one.term));
    const { applied } = candidate;
    this.#election = { candidate, voters, treatment, applied, term, stridesLeft, stridesLed: 0 };
    this.#earlierNodes.push(candidate.name);
    return true;
  }
}
