/**
 * Chooses the nodes that stay down after an episode, to check that the remaining quorum keeps
 * serving. The episode's `outage` says how many a correct cluster must tolerate, and no more are
 * chosen.
 */

import { expendable } from '#packages/core/roles';
import { mix } from '../../../sim/mix.ts';
import { rolesWithLearners } from '../learners.ts';
import type { EpisodeNode } from './node.ts';
import { Rng } from './rng.ts';
import type { EpisodeState } from './state.ts';

/** Whether every membership change was a removal, and its node has been stopped for good. */
const isScaledDown = ({ setup, nodes, membership }: EpisodeState): boolean =>
  nodes.slice(setup.nodes.length).every(({ starts }) => starts === 0) &&
  [...membership.leaving.keys()].every(({ isDecommissioned }) => isDecommissioned);

/**
 * Orders the members so that the targets of current faults come first, sometimes after the leaders.
 */
function faultyFirst(
  { faults }: EpisodeState,
  members: readonly EpisodeNode[],
  rng: Rng,
): EpisodeNode[] {
  // A partition with a list of `cuts` names all nodes, and so has no target.
  const faultTargets = [...faults.values()].flatMap((fault) =>
    fault.spec['cuts'] ? [] : fault.nodes,
  );
  const leaders = rng.chance(0.5) ? members.filter(({ role }) => role === 'leader') : [];
  return [...new Set([...leaders, ...faultTargets, ...members])].filter((node) =>
    members.includes(node),
  );
}

/**
 * Orders the members so that the follower that has applied least comes last. That node then stays
 * up, and the quorum needs it. If the quorum did not need it, a stuck follower would go unnoticed:
 * the others would commit without it, and their next snapshot would repair it. An election could
 * repair it too, so the leader usually also stays up.
 */
function slowestLast(
  state: EpisodeState,
  members: readonly EpisodeNode[],
  rng: Rng,
): EpisodeNode[] {
  const leader = members.filter((node) => node === state.latestLeader);
  const followers = members.filter((node) => node !== state.latestLeader);
  const slowest = followers.toSorted((a, b) => a.applied - b.applied).slice(0, 1);
  const others = followers.filter((node) => !slowest.includes(node));
  // After a membership change the leader goes down first, because it may be the only node that
  // knows that the change is committed.
  const leaderStaysUp = !state.membership.hasRequests && rng.chance(0.7);
  return leaderStaysUp ? [...others, ...leader, ...slowest] : [...leader, ...others, ...slowest];
}

/**
 * Returns the names of the nodes that stay down. There are none if membership changes have left the
 * quorum uncertain.
 */
export function absentIn(state: EpisodeState, seed: number): string[] {
  const { setup, nodes, faults, membership } = state;
  const { outage } = setup.episode;
  if (outage === undefined || !isScaledDown(state)) return [];
  const rng = new Rng(mix(seed, 3));
  const members = rng.shuffled(nodes.filter((one) => one.starts > 0 && !one.isDecommissioned));
  const order = faults.size > 0 && rng.chance(0.35) ? faultyFirst : slowestLast;
  // Removals may have made the cluster too small for the planned number of nodes.
  const minority = membership.hasRequests ? Math.floor((members.length - 1) / 2) : Infinity;
  const names = order(state, members, rng).map(({ name }) => name);
  // With fixed learners, a node may stay down only if the remaining voters still form a quorum.
  const roles = setup.fixedLearners && rolesWithLearners(setup.nodes, setup.fixedLearners);
  return (roles ? expendable(names, roles) : names).slice(0, Math.min(minority, outage.nodes));
}
