/** Assigns roles: the last nodes are disks, and the others are processors. */

import type { Roles } from '../../../packages/core/roles.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { diskPaxosOptions } from './options.ts';

/** Tolerates one disk failure. */
const defaultDisks = 3;

/** Throws RangeError when no processor would be left. */
export function diskPaxosRoles(
  nodes: readonly NodeId[],
  options: Readonly<Record<string, unknown>>,
): Roles {
  const requested = diskPaxosOptions(options).disks;
  const disks = requested > 0 ? requested : nodes.length > defaultDisks ? defaultDisks : 1;
  if (disks >= nodes.length) {
    throw new RangeError(
      `disk-paxos with ${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'} and ${disks} of them ${disks === 1 ? 'a disk' : 'disks'} has no processor; allowed are fewer disks than nodes`,
    );
  }
  return { servers: nodes.slice(0, -disks), voters: nodes.slice(-disks) };
}
