/**
 * Plans the requests of an episode's operator, who sends leadership transfers and membership
 * changes. Only changes that `Membership` allows are requested, so a correct cluster must tolerate
 * them all.
 */

import type { ActionQueue } from './action-queue.ts';
import type { EpisodeNode } from './node.ts';
import type { OperatorAction } from './observer.ts';

type Request = readonly [OperatorAction['f'], EpisodeNode];

/** Returns the legal membership changes that would alter the voters as `server` knows them. */
function changesAt({ state }: ActionQueue, server: EpisodeNode): Request[] {
  const { nodes, operations } = state.setup;
  const voters = server.members ?? nodes;
  const leaveRequests: OperatorAction['f'][] = operations.includes('learners')
    ? ['remove-member', 'demote-member']
    : ['remove-member'];
  return state.nodes
    .flatMap((node): Request[] =>
      voters.includes(node.name) ? leaveRequests.map((f) => [f, node]) : [['add-member', node]],
    )
    .filter(([f, node]) => state.membership.allows(f, node));
}

/**
 * Sends a transfer, or up to three membership changes at once. They go to `node` if it leads, and
 * otherwise to a leader.
 */
export function operate(queue: ActionQueue, node: EpisodeNode): void {
  const { state, rng } = queue;
  const server = node.role === 'leader' ? node : rng.pick(queue.servers);
  // No other change is requested before a planned replacement, because it would prevent that.
  const isReplacing = state.setup.episode.replaces && !state.nodes.some((one) => one.wasReplaced);
  const changes = state.setup.spares.length > 0 && !isReplacing ? changesAt(queue, server) : [];
  if (queue.allows('transfer') && (changes.length === 0 || rng.chance(0.3))) {
    const others = queue.nodes.filter((one) => one !== server);
    if (others.length > 0) queue.operate(server, 'transfer', rng.pick(others));
    return;
  }
  if (changes.length === 0) return;
  // The kind of change is drawn before the node, because there are more nodes to remove than to
  // add.
  const kind = rng.pick([...new Set(changes.map(([f]) => f))]);
  const mixesKinds = rng.chance(0.3);
  const wanted = rng.shuffled(changes.filter(([f]) => mixesKinds || f === kind));
  // The leader's own removal is often put first, since it must then commit without counting itself.
  const changesOfLeader = wanted.filter(([, subject]) => subject === server);
  const ordered =
    changesOfLeader.length > 0 && rng.chance(0.3)
      ? [...new Set([...changesOfLeader, ...wanted])]
      : wanted;
  for (const [f, subject] of ordered.slice(0, rng.pick([1, 1, 1, 2, 3])))
    queue.operate(server, f, subject);
}

/** The smallest number of voters that tolerates the outage of one. */
export const fewestTolerant = 3;

/** Asks the leader to remove one voter, unless the previously removed one is still running. */
export function scaleDown(queue: ActionQueue): void {
  const { state, rng, nodes } = queue;
  const isBusy = nodes.some((node) => state.membership.leaving.has(node));
  if (isBusy || nodes.length <= fewestTolerant || state.latestLeader?.role !== 'leader') return;
  queue.operate(state.latestLeader, 'remove-member', rng.pick(nodes));
}

/** Stops the removed nodes that no member needs any more. Returns whether there were any. */
export function decommission(queue: ActionQueue): boolean {
  const { membership } = queue.state;
  const gone = [...membership.leaving.keys()].filter((one) => one.isUp && membership.isGone(one));
  for (const node of gone) queue.act('decommission', node);
  return gone.length > 0;
}
