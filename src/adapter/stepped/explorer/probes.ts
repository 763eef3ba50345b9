/**
 * A probe is a fixed sequence of faults that follows a rare step, that is, one of the first steps
 * of its kind in a cluster that is already serving. A mistake in such a step is usually repaired by
 * the next messages or hidden by the next fault, and the probe prevents that.
 *
 * A step's kind is a hash of its node's role and of the types of its input and effects. Durations
 * are in beats, which are tenths of an election timeout.
 */

import type { Effect } from '../contract.ts';
import { canCrash, canPartition, crashOf, jump, type MoveContext, partition } from './moves.ts';
import type { EpisodeNode } from './node.ts';
import { beatsPerTimeout, type Setup } from './setup.ts';
import type { EpisodeState } from './state.ts';

export interface Probe {
  /**
   * `share` is the share of episodes in which the probe is enabled. `chance` is the range from
   * which an episode draws the probability of making it at a rare step.
   */
  readonly share: number;
  readonly chance: readonly [number, number];
  /**
   * Replaces `share` in episodes that check the protocol rules. A probe sets it if the bugs that it
   * provokes are usually visible only to those rules.
   */
  readonly shareWithRules?: number;
  /**
   * Whether the probe applies to so few steps that an episode may enable it beside other probes.
   */
  readonly isNarrow?: true;
  /** If set, the probe is the last fault, and the fault-free phase begins this many beats later. */
  readonly endsAfter?: number;
  /**
   * The probe is delayed by this many actions per node, so that the other nodes can learn of the
   * step.
   */
  readonly lag?: number;
  isPossible(setup: Setup): boolean;
  applies(
    state: EpisodeState,
    node: EpisodeNode,
    effects: readonly Effect[],
    sender: EpisodeNode | undefined,
  ): boolean;
  make(context: MoveContext, node: EpisodeNode, sender: EpisodeNode | undefined): void;
}

/**
 * Restarts a node after a write, and blocks its incoming messages until it has campaigned with the
 * state that it recovered.
 */
const recovery: Probe = {
  share: 0.15,
  shareWithRules: 0.75,
  chance: [0.2, 1],
  isPossible: (setup) => canCrash(setup) && canPartition(setup),
  applies: ({ elections }, { name }, effects) =>
    elections > 1 && effects.some(({ type, node }) => type === 'write' && node === name),
  make({ queue }, node) {
    const allowsClockJump = queue.allows('clock');
    const incomingCut = { kind: 'partition', shape: 'isolate', direction: 'in', style: 'drop' };
    queue.healAll('partition');
    queue.inject(incomingCut, [node], allowsClockJump ? 1 : 2.5 * beatsPerTimeout);
    queue.inject(crashOf(queue, true), [node], 0);
    if (allowsClockJump) jump(queue, [node], 2 * beatsPerTimeout);
  },
};

/**
 * Isolates a node or the sender of its message, in the middle of their exchange. The cluster must
 * still recover.
 */
const interruption: Probe = {
  share: 0.45,
  chance: [0.02, 0.2],
  endsAfter: 3 * beatsPerTimeout,
  isPossible: canPartition,
  applies: ({ clients }) => clients.updates > 4,
  make({ queue }, node, sender = node) {
    queue.healAll();
    partition(queue, { shape: 'isolate', direction: 'both' }, [queue.rng.pick([node, sender])]);
  },
};

/**
 * A node counts as lagging if it is at least this many entries behind the highest applied index.
 */
const laggingEntries = 3;

/**
 * Isolates a lagging node after a message from its leader that made it store nothing, such as the
 * first part of a snapshot. The leader often restarts too, so that the node returns in a later
 * term.
 */
const interruptedCatchUp: Probe = {
  ...interruption,
  share: 0.5,
  chance: [0.15, 0.6],
  isNarrow: true,
  applies: ({ highestApplied }, { name, applied }, effects, sender) =>
    sender?.role === 'leader' &&
    applied + laggingEntries <= highestApplied &&
    !effects.some(({ type, node }) => type === 'write' && node === name),
  make({ queue }, node, leader = node) {
    queue.healAll();
    partition(queue, { shape: 'isolate', direction: 'both' }, [node]);
    if (canCrash(queue.state.setup) && queue.rng.chance(0.6))
      queue.inject(crashOf(queue), [leader], 0);
  },
};

/**
 * Gives a node that has installed a snapshot the chance to become the leader, without a restart.
 * Most implementations show a node's state to clients only while it leads.
 */
const succession: Probe = {
  share: 0.5,
  chance: [0.3, 1],
  isNarrow: true,
  endsAfter: beatsPerTimeout,
  isPossible: (setup) => canPartition(setup) || setup.episode.faults.includes('transfer'),
  applies: (_, { name, role }, effects) =>
    role !== 'leader' && effects.some(({ type, node }) => type === 'snapshot' && node === name),
  make({ queue }, node, sender = queue.rng.pick(queue.servers)) {
    queue.healAll();
    if (queue.allows('transfer')) queue.operate(sender, 'transfer', node);
    else partition(queue, { shape: 'isolate', direction: 'both' }, [sender]);
  },
};

/**
 * Lets a former leader win again as soon as its successor has made it store something, such as a
 * truncation. Its memory may still hold what it knew in its previous term, which no longer applies.
 */
const reelection: Probe = {
  share: 0.25,
  shareWithRules: 0.75,
  chance: [0.5, 1],
  isNarrow: true,
  isPossible: (setup) => canPartition(setup) && setup.episode.faults.includes('clock'),
  applies: (_, { name, role, hasLed }, effects, sender) =>
    hasLed &&
    role !== 'leader' &&
    sender?.role === 'leader' &&
    effects.some(({ type, node }) => type === 'write' && node === name),
  make({ queue }, node, successor = node) {
    queue.healAll();
    partition(queue, { shape: 'isolate', direction: 'both' }, [successor], 2 * beatsPerTimeout);
    jump(queue, [node], 2 * beatsPerTimeout);
  },
};

/**
 * Partitions a leader that has just removed or demoted a voter, so that it reaches only the
 * non-voters and a minority of the voters. It must commit nothing more, because the majority
 * continues without it.
 */
const minority: Probe = {
  share: 0.5,
  chance: [0.6, 1],
  isNarrow: true,
  endsAfter: 5 * beatsPerTimeout,
  lag: 6,
  isPossible: (setup) => canPartition(setup) && setup.spares.length > 0,
  applies: ({ membership }, { name, role }, effects) =>
    role === 'leader' &&
    membership.leaving.size > 0 &&
    effects.some((one) => one.type === 'members' && one.node === name && one.members.length > 2),
  make({ queue, requests }, leader) {
    const { members = [] } = leader;
    const others = queue.nodes.filter((one) => one !== leader && members.includes(one.name));
    queue.healAll();
    partition(
      queue,
      { shape: 'isolate' },
      queue.rng.shuffled(others).slice(0, members.length / 2 + 1),
    );
    queue.invoke(leader, requests.update());
  },
};

/**
 * Restarts all nodes at once, so that no running peer can restore the state that a node has failed
 * to persist.
 */
export const blackout: Pick<Probe, 'endsAfter' | 'isPossible' | 'make'> = {
  endsAfter: 0,
  isPossible: canCrash,
  make: ({ queue }) => queue.inject(crashOf(queue), queue.nodes, 0),
};

export const probes: Readonly<Record<string, Probe>> = {
  minority,
  succession,
  reelection,
  interruptedCatchUp,
  recovery,
  interruption,
};
