/** The signature of a node's step: its role, and the shapes of its input and of its effects. */

import { mix } from '../../../sim/mix.ts';
import type { Action } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';
import type { WorldNode } from './node.ts';
import type { Rewinds } from './rewinds.ts';
import { hashOf, shapeOf } from './shape.ts';
import type { World } from './world.ts';

/** 0 for an effect that changes nothing. */
function partOf(effect: Effect, node: WorldNode, { clients }: World, rewinds: Rewinds): number {
  switch (effect.type) {
    case 'send':
      return 1 + shapeOf(effect.body.value);
    case 'write': {
      const shape = shapeOf(effect.record.value);
      const isRewind = rewinds.isRewind(node, shape, effect.record.value);
      return 2 + shape + Number(effect.replace === true) + 2 * Number(isRewind);
    }
    case 'role':
      return effect.role === node.role ? 0 : hashOf(effect.role);
    case 'respond':
    case 'refuse':
      return clients.isPending(effect.id, node) ? hashOf(effect.type) : 0;
    case 'apply':
    case 'snapshot':
    case 'members':
    case 'stall':
      return hashOf(effect.type);
    case 'client':
    case 'indeterminate':
    case 'log':
    case 'panic':
    case 'stacks':
    case 'timer':
      return 0;
  }
}

function inputOf(action: Action): number {
  if (action.do === 'deliver') return action.shape ?? 0;
  if (action.do === 'invoke') return hashOf(action.op.f);
  return hashOf(action.do === 'operate' ? action.f : action.do);
}

/**
 * Call it before the effects are performed. Returns 0 if the node has had no message and no effect.
 */
export function signatureOf(
  action: Action,
  effects: readonly Effect[],
  node: WorldNode,
  world: World,
  rewinds: Rewinds,
): number {
  // A set of bits, so that neither the order nor the number of the effects counts.
  let parts = 0;
  for (const effect of effects) {
    const part = effect.node === node.name ? partOf(effect, node, world, rewinds) : 0;
    if (part !== 0) parts |= 1 << (mix(part, 0) & 31);
  }
  // A message may change only the node's memory.
  return parts === 0 && action.do !== 'deliver'
    ? 0
    : mix(mix(inputOf(action), hashOf(node.role)), parts);
}
