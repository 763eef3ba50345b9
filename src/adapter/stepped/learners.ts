/** The roles in a stepped cluster whose last nodes are fixed learners, which never vote. */

import type { Roles } from '#packages/core/roles';
import type { SystemKind } from '../../system-kind/system.ts';

/**
 * Returns the roles of the nodes, of which the last `learners` do not vote. Learners serve clients
 * like any follower.
 */
export const rolesWithLearners = (nodes: readonly string[], learners = 0): Roles => ({
  servers: nodes,
  voters: nodes.slice(0, nodes.length - learners),
});

/**
 * Returns the fields of a `SystemKind` that fixed learners need. `check` throws RangeError for a
 * cluster without a voter.
 */
export const learnerParts = (learners: number): Pick<SystemKind, 'roles' | 'check'> => ({
  roles: (nodes) => rolesWithLearners(nodes, learners),
  check({ length }) {
    if (length <= learners)
      throw new RangeError(`with \`fixedLearners: ${learners}\`, ${length} nodes have no voter`);
  },
});
