/** Chooses the nodes that stay down after an episode, while the others must serve. */

import { expendable } from '#packages/core/roles';
import { mix } from '../../../sim/mix.ts';
import { rolesWithLearners } from '../learners.ts';
import { Dice } from './dice.ts';
import type { WorldNode } from './node.ts';
import type { World } from './world.ts';

/** Whether every membership change was a removal, and has ended with a decommission. */
const isScaledDown = ({ setup, nodes, membership }: World): boolean =>
  nodes.slice(setup.nodes.length).every(({ starts }) => starts === 0) &&
  [...membership.leaving.keys()].every(({ isDecommissioned }) => isDecommissioned);

/** First the nodes that faults hit, and sometimes the leaders before them. */
function faultyFirst({ faults }: World, members: readonly WorldNode[], dice: Dice): WorldNode[] {
  const hit = [...faults.values()].flatMap((fault) => (fault.spec['cuts'] ? [] : fault.nodes));
  const leaders = dice.chance(0.5) ? members.filter(({ role }) => role === 'leader') : [];
  return [...new Set([...leaders, ...hit, ...members])].filter((node) => members.includes(node));
}

/**
 * The quorum then needs the node that has applied least. If that is stuck, the others would commit
 * without it, and their next snapshot would repair it. So could an election, so the leader
 * mostly stays too.
 */
function slowestLast(world: World, members: readonly WorldNode[], dice: Dice): WorldNode[] {
  const leader = members.filter((node) => node === world.latestLeader);
  const followers = members.filter((node) => node !== world.latestLeader);
  const slowest = followers.toSorted((a, b) => a.applied - b.applied).slice(0, 1);
  const others = followers.filter((node) => !slowest.includes(node));
  // Only the leader may know that a change of members is committed.
  const staysUp = !world.membership.hasRequests && dice.chance(0.7);
  return staysUp ? [...others, ...leader, ...slowest] : [...leader, ...others, ...slowest];
}

/** Returns their names; none while membership changes leave the quorum uncertain. */
export function absentIn(world: World, seed: number): string[] {
  const { setup, nodes, faults, membership } = world;
  const { outage } = setup.episode;
  if (outage === undefined || !isScaledDown(world)) return [];
  const dice = new Dice(mix(seed, 3));
  const members = dice.shuffled(nodes.filter((one) => one.starts > 0 && !one.isDecommissioned));
  const order = faults.size > 0 && dice.chance(0.35) ? faultyFirst : slowestLast;
  const minority = membership.hasRequests ? (members.length - 1) >> 1 : Infinity;
  const names = order(world, members, dice).map(({ name }) => name);
  // An absent learner does not make up for an absent voter.
  const roles = setup.fixedLearners && rolesWithLearners(setup.nodes, setup.fixedLearners);
  return (roles ? expendable(names, roles) : names).slice(0, Math.min(minority, outage.nodes));
}
