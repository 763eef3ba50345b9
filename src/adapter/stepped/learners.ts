/** The roles in a stepped cluster whose last nodes are fixed learners, which never vote. */

import type { Roles } from '#packages/core/roles';
import type { SystemKind } from '../../system-kind/system.ts';

/** Learners serve clients like any follower. */
export const rolesWithLearners = (nodes: readonly string[], learners = 0): Roles => ({
  servers: nodes,
  voters: nodes.slice(0, nodes.length - learners),
});

/** What the kind of such a system has beyond the usual. `check` throws RangeError. */
export const learnerParts = (learners: number): Pick<SystemKind, 'roles' | 'check'> => ({
  roles: (nodes) => rolesWithLearners(nodes, learners),
  check({ length }) {
    if (length <= learners)
      throw new RangeError(`with \`fixedLearners: ${learners}\`, ${length} nodes have no voter`);
  },
});
