/** The roles of a test's nodes. */

import { type Roles, uniformRoles } from '#packages/core/roles';
import { systems } from '../../systems/index.ts';
import { nodesOf } from './build-spec.ts';
import type { TestSpec } from './spec.ts';

/**
 * The latest result for each test. It is needed before every operation, and the members rarely
 * change.
 */
const latest = new WeakMap<
  TestSpec,
  { readonly nodes: readonly string[]; readonly roles: Roles }
>();

/**
 * Returns which nodes vote and which serve clients. `nodes` are the current members; by default the
 * initial ones.
 */
export function rolesOf(spec: TestSpec, nodes: readonly string[] = nodesOf(spec)): Roles {
  const known = latest.get(spec);
  if (known?.nodes === nodes) return known.roles;
  const roles =
    systems.get(spec.system)?.roles?.(nodes, spec.systemOptions, nodesOf(spec)) ??
    uniformRoles(nodes);
  latest.set(spec, { nodes, roles });
  return roles;
}
