/** Resolves a target to nodes at the moment of injection. */

import { minorityThirdOf } from '#packages/core/quorum';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import {
  canMakeProgress,
  expendable,
  hasSmallerCommitQuorum,
  type Roles,
  uniformRoles,
} from '#packages/core/roles';
import type { Node } from '../world/world.ts';
import { type Harm, healthyNodes, stoppedNodes } from './harm.ts';
import type { Target } from './schedule.ts';
import { triggerTarget } from './trigger.ts';

export interface Members {
  readonly nodes: readonly Node[];
  /** Demoted nodes, and removed ones that can return. Only their names select them. */
  readonly formerVoters?: readonly Node[] | undefined;
  /** The nodes that claim leadership, highest term first. */
  readonly leaders: readonly Node[];
  /** By default, there is one shard. */
  readonly shardOf?: (leader: Node) => string | undefined;
  /** The effects of the active faults. */
  readonly harms?: readonly Harm[];
  /** The nodes that the entry spares. A target that has a choice takes them last. */
  readonly spared?: readonly Node[];
  /** By default, all nodes have the same role. */
  readonly roles?: Roles;
}

/**
 * Moves the leader to the front to include it in a prefix, or to the back to exclude it. Otherwise
 * keeps the order.
 */
function inOrder(order: readonly Node[], leader: Node | undefined, withLeader?: boolean) {
  if (leader === undefined || withLeader === undefined) return order;
  const others = order.filter((node) => node !== leader);
  return withLeader ? [leader, ...others] : [...others, leader];
}

export type Resolution =
  /** In membership order, and never empty. */
  | { readonly kind: 'resolved'; readonly nodes: readonly Node[] }
  /** The target matches no node at present. */
  | { readonly kind: 'skipped'; readonly reason: string };

/** `sentinel:one` is the role `one` within the group `sentinel`. */
export function splitTarget(target: Target): { readonly group?: string; readonly role: Target } {
  const [group = '', role] = target.split(':');
  return role === undefined ? { role: target } : { group, role };
}

/** Whether it can only be resolved while a leader is known. */
export const needsLeader = (target: Target): boolean =>
  ['leader', 'follower', 'followers'].includes(splitTarget(target).role);

/** The cell of the coverage matrix that a fault with this target is certain to cover. */
export const cellOf = (kind: string, target: Target): string =>
  `${kind}:${target === 'followers' ? 'follower' : target}`;

/** The node names in a target, none for a role. */
export const namedNodes = (target: Target): readonly Node[] =>
  /^n\d[^:]*$/.test(target) ? [...new Set(target.split(','))] : [];

/** The maximum number of nodes that the target can resolve to. */
export function mostTargets(target: Target, nodes: number): number {
  const named = namedNodes(target).length;
  if (named > 0) return named;
  return ['leader', 'follower', 'one', triggerTarget].includes(splitTarget(target).role)
    ? 1
    : nodes;
}

const skipped = (reason: string): Resolution => ({ kind: 'skipped', reason });

/**
 * Ranks running nodes first, because a fault has no further effect on one that is down or paused.
 * Spared nodes are last.
 */
function ranking({ harms = [], spared = [] }: Members): (node: Node) => number {
  const idle = stoppedNodes(harms);
  return (node) => (spared.includes(node) ? 2 : Number(idle.has(node)));
}

function shuffled(members: Members, random: Random): readonly Node[] {
  const rank = ranking(members);
  return shuffle(random, members.nodes).toSorted((a, b) => rank(a) - rank(b));
}

/** The candidates with the best rank. */
function preferred(candidates: readonly Node[], members: Members): readonly Node[] {
  const rank = ranking(members);
  const best = Math.min(...candidates.map(rank));
  return candidates.filter((node) => rank(node) === best);
}

/** A random non-empty set of nodes whose loss leaves a connected quorum; empty if there is none. */
function quorumSafe({ nodes, harms = [] }: Members, roles: Roles, random: Random): readonly Node[] {
  const healthy = healthyNodes(nodes, harms, roles);
  if (expendable(healthy, roles).length === 0) return [];
  const spared = expendable(shuffle(random, healthy), roles);
  return spared.slice(0, 1 + random.below(spared.length));
}

/** A minimal set of nodes whose loss leaves no connected quorum. */
function quorumLosing(
  { nodes, leaders, harms = [] }: Members,
  roles: Roles,
  random: Random,
): readonly Node[] {
  const healthy = healthyNodes(nodes, harms, roles);
  if (!canMakeProgress(healthy, roles)) return [];
  const leader = leaders.find((node) => healthy.includes(node));
  const order = inOrder(
    shuffle(random, healthy),
    leader,
    hasSmallerCommitQuorum(roles) || undefined,
  );
  const count = order.findIndex((_, i) => !canMakeProgress(order.slice(i + 1), roles)) + 1;
  return order.slice(0, count).reduce(
    (lost: readonly Node[], node) => {
      const fewer = lost.filter((other) => other !== node);
      const left = healthy.filter((other) => !fewer.includes(other));
      return canMakeProgress(left, roles) ? lost : fewer;
    },
    order.slice(0, count),
  );
}

/** The shortest prefix that is a quorum. */
const firstQuorum = (order: readonly Node[], roles: Roles): readonly Node[] =>
  order.slice(0, order.findIndex((_, i) => canMakeProgress(order.slice(0, i + 1), roles)) + 1);

/** In each shard, the leader with the highest term. Deposed leaders count as followers. */
export function primariesOf({ nodes, leaders, shardOf }: Members): readonly Node[] {
  const members = leaders.filter((node) => nodes.includes(node));
  return [...Map.groupBy(members, (node) => shardOf?.(node)).values()].flatMap((own) =>
    own.slice(0, 1),
  );
}

function resolveInGroup(group: string, role: Target, members: Members, random: Random): Resolution {
  const own = members.nodes.filter((node) => members.roles?.groups?.[group]?.includes(node));
  if (own.length === 0) return skipped(`the group ${group} has no nodes`);
  const inGroup = { ...members, nodes: own, roles: uniformRoles(own) };
  // If the leader is elsewhere, as in another region, every node of the group is a follower.
  const isLedElsewhere = primariesOf(inGroup).length === 0 && primariesOf(members).length > 0;
  const equivalent = isLedElsewhere ? { follower: 'one', followers: 'all' }[role] : undefined;
  return resolveTarget(equivalent ?? role, inGroup, random);
}

/** With several shards, `leader` is any primary, and a follower leads no shard. */
export function resolveTarget(
  target: Target,
  members: Members,
  random: Random,
  withLeader?: boolean,
): Resolution {
  const { nodes, roles = uniformRoles(nodes) } = members;
  const { group, role } = splitTarget(target);
  if (group !== undefined) return resolveInGroup(group, role, members, random);
  const primaries = primariesOf(members);
  const leader = primaries.length > 1 ? pick(random, primaries) : primaries[0];
  const resolved = (chosen: readonly Node[], otherwise: string): Resolution => {
    const found = [...nodes, ...(members.formerVoters ?? [])].filter((node) =>
      chosen.includes(node),
    );
    return found.length === 0 ? skipped(otherwise) : { kind: 'resolved', nodes: found };
  };
  if (needsLeader(target) && leader === undefined) {
    return skipped(`no node reports being leader, so none is "${target}"`);
  }
  const followers = nodes.filter((node) => !primaries.includes(node));
  const noFollower =
    primaries.length > 1 ? 'every node leads a shard' : 'the leader is the only node';
  const order = () => inOrder(shuffled(members, random), leader, withLeader);
  switch (target) {
    case 'leader':
      return resolved(leader === undefined ? [] : [leader], 'no leader');
    case 'followers':
      return resolved(followers, noFollower);
    case 'follower':
      if (followers.length === 0) return skipped(noFollower);
      return resolved([pick(random, preferred(followers, members))], 'no follower');
    case 'one':
      return resolved(order().slice(0, 1), 'there is no node');
    case 'minority':
      return resolved(expendable(order(), roles), `no minority among ${nodes.length} nodes`);
    case 'minority-third':
      return resolved(
        order().slice(0, minorityThirdOf(nodes.length)),
        `no node is less than a third of ${nodes.length} nodes`,
      );
    case 'majority':
      return resolved(firstQuorum(order(), roles), 'there is no node');
    case 'all':
      return resolved(nodes, 'there is no node');
    case 'quorum-safe':
      return resolved(
        quorumSafe(members, roles, random),
        'no node can be spared: no quorum would be left',
      );
    case 'quorum-losing':
      return resolved(quorumLosing(members, roles, random), 'there is no quorum left to lose');
    default:
      return resolved(namedNodes(target), `${target}: no member`);
  }
}
