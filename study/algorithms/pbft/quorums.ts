/** The fault threshold, quorum size and primary rotation of PBFT. */

import { broken } from '../../../packages/core/invariant.ts';
import { minorityThirdOf } from '../../../packages/core/quorum.ts';
import type { Roles } from '../../../packages/core/roles.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';

/** The paper's f. */
export const faultyOf = minorityThirdOf;

/**
 * Any two quorums share f + 1 replicas, hence a correct one. This equals the paper's 2f + 1 for n =
 * 3f + 1; any other n needs more.
 */
export const quorumOf = (nodes: number): number => Math.ceil((nodes + faultyOf(nodes) + 1) / 2);

/** Starts without a new-view message. */
export const firstView = 1;

/** Primaries rotate round-robin, starting with the first member in view 1. */
export const primaryOf = (view: number, members: readonly NodeId[]): NodeId =>
  members[(view - 1) % members.length] ?? broken(`nobody leads view ${view}`);

/** The smallest cluster that tolerates a Byzantine replica. */
export const fewestNodes = 4;

/** Throws RangeError for too few nodes. */
export function pbftRoles(nodes: readonly NodeId[]): Roles {
  if (nodes.length >= fewestNodes) {
    const quorum = quorumOf(nodes.length);
    return { servers: nodes, voters: nodes, sizes: { elect: quorum, commit: quorum } };
  }
  throw new RangeError(
    `pbft with ${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'} withstands no lie; allowed are ${fewestNodes} nodes or more`,
  );
}
