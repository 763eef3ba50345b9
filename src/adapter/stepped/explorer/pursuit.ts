/**
 * Aims at the harm of a lead, in a continuation of its episode. After the lead's step has had its
 * effect, it forces elections in turn, and gives the last winner requests.
 */

import { bystandersOf, cutsFor, drawSuccession } from '../../../system-kind/succession.ts';
import type { ClientOperation } from './clients.ts';
import { canCrash, canPartition, crashOf, jump, type Means, partition } from './moves.ts';
import type { WorldNode } from './node.ts';
import { beatsPerTimeout as timeout } from './setup.ts';

/**
 * What happens to a winner. A `serving` one gets reads and updates. An `idle` one gets none, and is
 * deposed as soon as it applies an inherited entry. A `stranded` one is isolated at once, and keeps
 * updates that conflict with the logs of later winners.
 */
type Tenure = 'serving' | 'idle' | 'stranded';

const tenures: readonly Tenure[] = ['serving', 'idle', 'stranded', 'stranded'];

/** A winner keeps its quorum for this many strides, which suffice to repair a follower's log. */
const tenureStrides = 3;

/** A stride in which no clock jumps lasts as long as a usual interval between heartbeats. */
const strideBeats = 3;

interface Election {
  readonly candidate: WorldNode;
  readonly voters: readonly WorldNode[];
  readonly tenure: Tenure;
  /** What the candidate had applied, and the highest term of its quorum, when it began. */
  readonly applied: number;
  readonly term: number;
  /** The strides until the candidate is given up. */
  stridesLeft: number;
  /** The consecutive strides in which it has led. */
  stridesLed: number;
}

/** A deposed leader may not know of its successor yet. */
const hasWon = ({ candidate, voters }: Election): boolean =>
  candidate.role === 'leader' && voters.every(({ term }) => term <= candidate.term);

/** A candidate that has lost this many terms has a log that its voters refuse. */
const hopelessTerms = 3;

const isOver = ({ candidate, term, stridesLeft, stridesLed }: Election): boolean =>
  stridesLeft <= 0 ||
  stridesLed === tenureStrides ||
  (candidate.role === 'candidate' && candidate.term >= term + hopelessTerms);

export class Pursuit {
  /** Until this time, the adversary makes its usual moves. */
  readonly startMs: number;
  readonly #means: Means;
  /** The reads of the keys that were in use at the lead. */
  readonly #reads: readonly ClientOperation['op'][];
  /** The node that took the lead's step, and the candidates so far. */
  readonly #earlier: string[];
  /** The deliveries that precede the first election, so that the lead's step can take effect. */
  #deliveriesLeft: number;
  #electionsLeft: number;
  #election: Election | undefined;

  constructor(means: Means, culprit: string | undefined) {
    const { dice, nodes, world, beatMs } = means.plan;
    this.startMs = world.elapsedMs + dice.sometimes(0.25, 2, 6 * timeout) * beatMs;
    this.#means = means;
    this.#reads = means.requests.reads(3);
    this.#earlier = culprit === undefined ? [] : [culprit];
    this.#deliveriesLeft = dice.pick([0, 0, 1, 2, nodes.length, 4 * nodes.length]);
    this.#electionsLeft = dice.pick([1, 2, 4, 8, 12]);
  }

  /** Call it before each delivery is planned. It may plan the next election instead. */
  beforeDelivery(): void {
    const election = this.#election;
    if (election === undefined) {
      if (this.#deliveriesLeft-- <= 0) this.#forceElection();
      return;
    }
    const { plan, requests } = this.#means;
    const { candidate, tenure, applied, stridesLeft } = election;
    if (stridesLeft <= 0 || tenure === 'serving' || !hasWon(election)) return;
    if (tenure === 'idle' && candidate.applied === applied) return;
    partition(plan, { shape: 'isolate', direction: 'both' }, [candidate]);
    // A long suffix needs several appends, of which a follower may get only the first.
    const updates = tenure === 'stranded' ? plan.dice.pick([1, 1, 4, 24]) : 0;
    for (let left = updates; left > 0; left -= 1) plan.invoke(candidate, requests.update());
    election.stridesLeft = 0;
  }

  /** Plans the next stride. Returns false after the last election. */
  advance(): boolean {
    const { plan, requests } = this.#means;
    const election = this.#election;
    if (!election || isOver(election)) return this.#forceElection();
    election.stridesLeft -= 1;
    const { candidate, tenure } = election;
    const leads = hasWon(election) || plan.world.setup.isLeaderless;
    election.stridesLed = leads ? election.stridesLed + 1 : 0;
    // A read shows that the winner lacks an entry, and an update takes that entry's place.
    if (leads && tenure === 'serving' && election.stridesLed % 2 === 1)
      for (const op of [...this.#reads, requests.update()]) plan.invoke(candidate, op);
    const isHurried = !leads && plan.allows('clock');
    if (isHurried) jump(plan, [candidate], 2 * timeout);
    plan.pass(isHurried ? 1 : strideBeats);
    return true;
  }

  #forceElection(): boolean {
    const { plan } = this.#means;
    const { dice, nodes, world } = plan;
    if (this.#electionsLeft-- <= 0) return false;
    const names = nodes.map(({ name }) => name);
    const succession = drawSuccession((bound) => dice.below(bound), names, this.#earlier);
    const named = (some: readonly string[]) => nodes.filter(({ name }) => some.includes(name));
    const candidate = world.nodeOf(succession.candidate) as WorldNode;
    const [voters, bystanders] = [named(succession.voters), named(bystandersOf(succession, names))];
    const cuts = cutsFor(succession, names);
    const partitions = canPartition(world.setup) && cuts.length > 0;
    plan.healAll();
    if (partitions) partition(plan, { shape: 'graph', direction: 'both', cuts }, nodes);
    else if (canCrash(world.setup)) plan.inject(crashOf(plan), bystanders);
    else if (plan.allows('pause')) plan.inject({ kind: 'pause' }, bystanders);
    // A restart makes a deposed leader campaign, and shows what a voter has not persisted.
    const restarted = [
      ...(dice.chance(candidate.role === 'leader' ? 0.7 : 0.15) ? [candidate] : []),
      ...(dice.chance(0.3) ? voters : []),
    ];
    if (canCrash(world.setup) && restarted.length > 0)
      plan.inject(crashOf(plan, true), restarted, 0);
    const tenure = this.#electionsLeft > 0 && partitions ? dice.pick(tenures) : 'serving';
    // Voters with a lease refuse every candidate for a whole timeout.
    const stridesLeft = plan.allows('clock') ? dice.pick([8, 8, 8, 2 * timeout]) : 2 * timeout;
    const term = Math.max(candidate.term, ...voters.map((one) => one.term));
    const { applied } = candidate;
    this.#election = { candidate, voters, tenure, applied, term, stridesLeft, stridesLed: 0 };
    this.#earlier.push(candidate.name);
    return true;
  }
}
