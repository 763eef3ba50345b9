/**
 * Ballots. The paper's (n, node), ordered by n and then by node, are written as one number here:
 * with the members A, B and C, ballots 3, 6, 9 are A's, 4, 7, 10 are B's, 5, 8, 11 are C's. So a
 * ballot names its leader, and no two nodes share one. 0 is below all of them.
 *
 * The ballots of configuration c (see `membership`) start above c * 10^9.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';

/** Exceeds the number of elections in any one configuration. */
const perConfiguration = 1e9;

/** The number of the configuration whose members vote in this ballot. */
export const configurationOf = (ballot: number): number => Math.floor(ballot / perConfiguration);

/**
 * The base ballot of a configuration: above all earlier ballots, below its own, and without a
 * leader.
 */
export const groundOf = (configuration: number): number => configuration * perConfiguration;

/** The ballot's leader, given the members of its configuration. */
export const ownerOf = (ballot: number, members: readonly NodeId[]): NodeId | undefined => {
  const own = ballot % perConfiguration;
  return own === 0 ? undefined : members[own % members.length];
};

/** The node's first ballot above this one, in the same configuration. */
export function nextBallot(above: number, node: NodeId, members: readonly NodeId[]): number {
  const ground = groundOf(configurationOf(above));
  const size = members.length;
  const least = Math.max(above - ground + 1, size);
  return ground + least + ((members.indexOf(node) - (least % size) + size) % size);
}
