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
  /** If given, it is the last fault, and a calm phase follows after these beats. */
  readonly endsAfter?: number;
  isPossible(setup: Setup): boolean;
  applies(world: World, node: WorldNode, effects: readonly Effect[]): boolean;
  make(means: Means, node: WorldNode, sender: WorldNode | undefined): void;
}

/** The node restarts, and gets no message until it has campaigned with what it has recovered. */
const recovery: Probe = {
  share: 0.35,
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

export const probes: readonly Probe[] = [recovery, interruption];
