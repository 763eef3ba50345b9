/** Gives the step loop the cluster that an episode has left, for the test's final phase. */

import type { MembersInForce } from '#nemesis/world/members-in-force';
import type { World } from '#nemesis/world/world';
import { UserOperator } from '../../operator.ts';
import type { Played } from '../episode/play.ts';
import { queuedMessagesOf } from '../episode/running.ts';
import type { LoopNode } from './node.ts';

export interface Loop {
  /** In the order of the episode's nodes. */
  readonly nodes: readonly LoopNode[];
  readonly world: World;
  readonly members: MembersInForce;
  readonly network: { connect(): void };
}

const owner = 'episode';

/** Resolves with a function that restarts the nodes that are down. All other faults have ended. */
export async function takeOver(played: Played, loop: Loop): Promise<() => Promise<void>> {
  const { nodes, links, membership } = played.world;
  const { processes, operator } = loop.world;
  const { end, operations } = played.recording;
  for (const node of nodes) {
    const own = loop.nodes[node.index] as LoopNode;
    own.takeOver(node, played.reports.get(node));
    if (end?.node === node.name) own.end = end;
    else if (node.starts > 0 && !node.isUp && !node.isDecommissioned)
      await processes.kill(owner, node.name);
  }
  // A response to the messages below would otherwise be lost while its link is dialled.
  if (played.world.setup.episode.links === 'reliable') loop.network.connect();
  const arrived = nodes.flatMap(queuedMessagesOf).filter(({ from, to }) => from !== to);
  for (const { from, to, body, onArrival } of [...arrived, ...links.owed()]) {
    const envelope = { kind: 'algorithm', message: body, onArrival } as const;
    loop.nodes[to.index]?.peer(from.name, envelope);
  }
  if (membership.hasRequests && operator instanceof UserOperator) {
    const namesOf = (some: typeof nodes): string[] => some.map(({ name }) => name);
    const decommissioned = namesOf(nodes.filter(({ isDecommissioned }) => isDecommissioned));
    // Nodes that have forgotten a removal report that node again.
    loop.members.confirm(operations.members.filter((name) => !decommissioned.includes(name)));
    operator.continueAfter({
      started: namesOf(nodes.filter(({ starts }) => starts > 0)),
      leaving: namesOf([...membership.leaving.keys()]),
      decommissioned,
    });
  }
  return () => processes.release(owner);
}
