/** The adversary's requests for transfers and membership changes. */

import type { WorldNode } from './node.ts';
import type { Plan } from './plan.ts';
import type { OperatorAction } from './witness.ts';

type Request = readonly [OperatorAction['f'], WorldNode];

/** The changes that would alter what this node knows as its voters. */
function changesAt({ world }: Plan, server: WorldNode): Request[] {
  const { nodes, operations } = world.setup;
  const voters = server.members ?? nodes;
  const ways: OperatorAction['f'][] = operations.includes('learners')
    ? ['remove-member', 'demote-member']
    : ['remove-member'];
  return world.nodes
    .flatMap((node): Request[] =>
      voters.includes(node.name) ? ways.map((f) => [f, node]) : [['add-member', node]],
    )
    .filter(([f, node]) => world.membership.allows(f, node));
}

/**
 * Sends a request to the node if it leads, or else to a leader. Changes may come several at once.
 */
export function operate(plan: Plan, node: WorldNode): void {
  const { world, dice } = plan;
  const server = node.role === 'leader' ? node : dice.pick(plan.servers);
  // Any other change would prevent the replacement.
  const isReplacing = world.setup.episode.replaces && !world.nodes.some((one) => one.wasReplaced);
  const changes = world.setup.spares.length > 0 && !isReplacing ? changesAt(plan, server) : [];
  if (plan.allows('transfer') && (changes.length === 0 || dice.chance(0.3))) {
    const others = plan.nodes.filter((one) => one !== server);
    if (others.length > 0) plan.operate(server, 'transfer', dice.pick(others));
    return;
  }
  if (changes.length === 0) return;
  // The kind comes first, because there are more nodes to remove than to add.
  const kind = dice.pick([...new Set(changes.map(([f]) => f))]);
  const mixes = dice.chance(0.3);
  const wanted = dice.shuffled(changes.filter(([f]) => mixes || f === kind));
  for (const [f, subject] of wanted.slice(0, dice.pick([1, 1, 1, 2, 3])))
    plan.operate(server, f, subject);
}

/** The fewest voters that tolerate an outage. */
export const fewestTolerant = 3;

/** Removes one voter, once the last one is decommissioned. */
export function scaleDown(plan: Plan): void {
  const { world, dice, nodes } = plan;
  const isBusy = nodes.some((node) => world.membership.leaving.has(node));
  if (isBusy || nodes.length <= fewestTolerant || world.latestLeader?.role !== 'leader') return;
  plan.operate(world.latestLeader, 'remove-member', dice.pick(nodes));
}

/** Stops the removed nodes that no member needs any more. Returns whether there were any. */
export function decommission(plan: Plan): boolean {
  const { membership } = plan.world;
  const gone = [...membership.leaving.keys()].filter((one) => one.isUp && membership.isGone(one));
  for (const node of gone) plan.act('decommission', node);
  return gone.length > 0;
}
