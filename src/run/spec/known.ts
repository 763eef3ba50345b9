/** Looks up the parts that a test names. */

import { BadInput } from '#packages/core/errors';
import { type WorkloadKind, workloads } from '#workloads/index';
import { systems } from '../../systems/index.ts';

/**
 * Looks up a name in a registry. For an unknown one, throws BadInput that lists the known names.
 */
export function known<T>(kinds: ReadonlyMap<string, T>, what: string, name: string): T {
  const found = kinds.get(name);
  if (found !== undefined) return found;
  throw new BadInput(`unknown ${what} "${name}"; there are: ${[...kinds.keys()].join(', ')}`);
}

/** Returns the system's own workloads by name, or else the common ones. */
export const workloadsOf = (system: string): ReadonlyMap<string, WorkloadKind<unknown, unknown>> =>
  systems.get(system)?.ownWorkloads ?? workloads;

/** The names of the register workload, here and in Maelstrom. */
export const registerWorkloads: readonly string[] = ['register', 'lin-kv'];

/** The system's own name for a workload, so that one request fits systems of different kinds. */
export const workloadNameFor = (system: string, name: string): string =>
  (registerWorkloads.includes(name) &&
    [name, ...registerWorkloads].find((one) => workloadsOf(system).has(one))) ||
  name;
