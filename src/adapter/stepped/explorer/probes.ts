/**
 * Probes follow a rare step: one of the first of its signature, in a cluster that is already
 * serving. What such a step gets wrong is usually repaired by the next messages, or hidden by the
 * next fault.
 */

import type { Effect } from '../contract.ts';
import { canCrash, canPartition, crashOf, jump, type Means, partition } from './moves.ts';
import type { WorldNode } from './node.ts';
import { type Setup, beatsPerTimeout as timeout } from './setup.ts';
import type { World } from './world.ts';

export interface Probe {
  /** The share of the episodes that have it, and the range of its chance at a rare step. */
  readonly share: number;
  readonly chance: readonly [number, number];
  /** Replaces `share` where the protocol rules run, if mostly they see what it reveals. */
  readonly shareWithRules?: number;
  /** It applies to so few steps that an episode may have it beside another. */
  readonly isNarrow?: true;
  /** If given, it is the last fault, and a calm phase follows after these beats. */
  readonly endsAfter?: number;
  /** The actions per node that precede it, so that the other nodes can learn of the step. */
  readonly lag?: number;
  isPossible(setup: Setup): boolean;
  applies(
    world: World,
    node: WorldNode,
    effects: readonly Effect[],
    sender: WorldNode | undefined,
  ): boolean;
  make(means: Means, node: WorldNode, sender: WorldNode | undefined): void;
}

/** The node restarts, and gets no message until it has campaigned with what it has recovered. */
const recovery: Probe = {
  share: 0.15,
  shareWithRules: 0.75,
  chance: [0.2, 1],
  isPossible: (setup) => canCrash(setup) && canPartition(setup),
  applies: ({ elections }, { name }, effects) =>
    elections > 1 && effects.some(({ type, node }) => type === 'write' && node === name),
  make({ plan }, node) {
    const hasClock = plan.allows('clock');
    const deaf = { kind: 'partition', shape: 'isolate', direction: 'in', style: 'drop' };
    plan.healAll('partition');
    plan.inject(deaf, [node], hasClock ? 1 : 2.5 * timeout);
    plan.inject(crashOf(plan, true), [node], 0);
    if (hasClock) jump(plan, [node], 2 * timeout);
  },
};

/**
 * An exchange of several messages loses one of its two ends, and the cluster must still recover.
 */
const interruption: Probe = {
  share: 0.45,
  chance: [0.02, 0.2],
  endsAfter: 3 * timeout,
  isPossible: canPartition,
  applies: ({ clients }) => clients.updates > 4,
  make({ plan }, node, sender = node) {
    plan.healAll();
    partition(plan, { shape: 'isolate', direction: 'both' }, [plan.dice.pick([node, sender])]);
  },
};

/** A node lags if it has yet to apply so many entries. */
const lag = 3;

/**
 * A node that is catching up loses its leader at a step that has stored nothing, such as the first
 * part of a snapshot. Often it returns in a later term.
 */
const interruptedCatchUp: Probe = {
  ...interruption,
  share: 0.5,
  chance: [0.15, 0.6],
  isNarrow: true,
  applies: ({ highestApplied }, { name, applied }, effects, sender) =>
    sender?.role === 'leader' &&
    applied + lag <= highestApplied &&
    !effects.some(({ type, node }) => type === 'write' && node === name),
  make({ plan }, node, leader = node) {
    plan.healAll();
    partition(plan, { shape: 'isolate', direction: 'both' }, [node]);
    if (canCrash(plan.world.setup) && plan.dice.chance(0.6))
      plan.inject(crashOf(plan), [leader], 0);
  },
};

/**
 * A node that has installed a snapshot becomes the leader, without a restart. Most nodes show their
 * state to clients only while they lead.
 */
const succession: Probe = {
  share: 0.5,
  chance: [0.3, 1],
  isNarrow: true,
  endsAfter: timeout,
  isPossible: (setup) => canPartition(setup) || setup.episode.faults.includes('transfer'),
  applies: (_, { name, role }, effects) =>
    role !== 'leader' && effects.some(({ type, node }) => type === 'snapshot' && node === name),
  make({ plan }, node, sender = plan.dice.pick(plan.servers)) {
    plan.healAll();
    if (plan.allows('transfer')) plan.operate(sender, 'transfer', node);
    else partition(plan, { shape: 'isolate', direction: 'both' }, [sender]);
  },
};

/**
 * A leader that has removed or demoted a voter keeps a minority of the others, and all non-voters.
 * It must commit nothing more, since the majority goes on without it.
 */
const minority: Probe = {
  share: 0.5,
  chance: [0.6, 1],
  isNarrow: true,
  endsAfter: 5 * timeout,
  lag: 6,
  isPossible: (setup) => canPartition(setup) && setup.spares.length > 0,
  applies: ({ membership }, { name, role }, effects) =>
    role === 'leader' &&
    membership.leaving.size > 0 &&
    effects.some((one) => one.type === 'members' && one.node === name && one.members.length > 2),
  make({ plan, requests }, leader) {
    const { members = [] } = leader;
    const others = plan.nodes.filter((one) => one !== leader && members.includes(one.name));
    plan.healAll();
    partition(
      plan,
      { shape: 'isolate' },
      plan.dice.shuffled(others).slice(0, members.length / 2 + 1),
    );
    plan.invoke(leader, requests.update());
  },
};

/** All nodes restart, so that none can remind another of what it has forgotten. */
export const blackout: Pick<Probe, 'endsAfter' | 'isPossible' | 'make'> = {
  endsAfter: 0,
  isPossible: canCrash,
  make: ({ plan }) => plan.inject(crashOf(plan), plan.nodes, 0),
};

export const probes: readonly Probe[] = [
  minority,
  succession,
  interruptedCatchUp,
  recovery,
  interruption,
];
