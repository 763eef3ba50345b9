/**
 * Transfers the cluster from a test's main phase to its final phase. The main phase was an episode,
 * in which an adversary chose each action, and the final phase runs in the step loop. The nodes
 * keep running with their state, and the messages that must still arrive do so.
 */

import type { MembersInForce } from '#nemesis/world/members-in-force';
import type { World } from '#nemesis/world/world';
import { UserOperator } from '../../operator.ts';
import type { Played } from '../episode/play.ts';
import { queuedMessagesOf } from '../episode/running.ts';
import type { LoopNode } from './node.ts';

export interface Loop {
  /** The loop's nodes, in the same order as those of the episode. */
  readonly nodes: readonly LoopNode[];
  readonly world: World;
  readonly members: MembersInForce;
  readonly network: { connect(): void };
}

const faultOwner = 'episode';

/**
 * Continues the episode's nodes, messages and membership in the loop. Resolves with a function that
 * restarts the nodes that are still down. All other faults have already ended.
 */
export async function takeOver(played: Played, loop: Loop): Promise<() => Promise<void>> {
  const { nodes, links, membership } = played.state;
  const { processes, operator } = loop.world;
  const { end, operations } = played.recording;
  for (const node of nodes) {
    const loopNode = loop.nodes[node.index] as LoopNode;
    loopNode.takeOver(node, played.reports.get(node));
    if (end?.node === node.name) loopNode.end = end;
    else if (node.starts > 0 && !node.isUp && !node.isDecommissioned)
      await processes.kill(faultOwner, node.name);
  }
  // The links are connected first, or a response to the messages below would be lost while its link
  // is dialled.
  if (played.state.setup.episode.links === 'reliable') loop.network.connect();
  const arrived = nodes.flatMap(queuedMessagesOf).filter(({ from, to }) => from !== to);
  for (const { from, to, body, onArrival } of [...arrived, ...links.undelivered()]) {
    const envelope = { kind: 'algorithm', message: body, onArrival } as const;
    loop.nodes[to.index]?.peer(from.name, envelope);
  }
  if (membership.hasRequests && operator instanceof UserOperator) {
    const namesOf = (some: typeof nodes): string[] => some.map(({ name }) => name);
    const decommissioned = namesOf(nodes.filter(({ isDecommissioned }) => isDecommissioned));
    // Decommissioned nodes are omitted, because nodes that have forgotten a removal report the
    // removed node again.
    loop.members.confirm(operations.members.filter((name) => !decommissioned.includes(name)));
    operator.continueAfter({
      started: namesOf(nodes.filter(({ starts }) => starts > 0)),
      leaving: namesOf([...membership.leaving.keys()]),
      decommissioned,
    });
  }
  return () => processes.release(faultOwner);
}
