/**
 * Classifies a node's step without knowing the protocol. A step's kind is a hash of the node's role
 * and of the shapes of its input and its effects.
 *
 * A shape is a hash of a message's or a record's type and flags, without its terms and indices.
 */

import { mix } from '../../../sim/mix.ts';
import type { Action } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';
import type { EpisodeNode } from './node.ts';
import type { Rewinds } from './rewinds.ts';
import { hashOf, shapeOf } from './shape.ts';
import type { EpisodeState } from './state.ts';

/** Returns an effect's contribution to the step kind, which is 0 if the effect changes nothing. */
function partOf(
  effect: Effect,
  node: EpisodeNode,
  { clients }: EpisodeState,
  rewinds: Rewinds,
): number {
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
 * Returns the kind of the node's step, or 0 if the node received no message and had no effect. Call
 * it before the effects are performed, because they change the node's role.
 */
export function stepKindOf(
  action: Action,
  effects: readonly Effect[],
  node: EpisodeNode,
  state: EpisodeState,
  rewinds: Rewinds,
): number {
  // The effects are combined as a bit set, so that neither their order nor their number counts.
  let parts = 0;
  for (const effect of effects) {
    const part = effect.node === node.name ? partOf(effect, node, state, rewinds) : 0;
    if (part !== 0) parts |= 1 << (mix(part, 0) & 31);
  }
  // A delivery without effects still has a kind, because it may have changed the node's memory.
  return parts === 0 && action.do !== 'deliver'
    ? 0
    : mix(mix(inputOf(action), hashOf(node.role)), parts);
}
