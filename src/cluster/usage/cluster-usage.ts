/** Combines the usage of a real cluster's processes with the byte counts of its network. */

import { statfsSync } from 'node:fs';
import type { Node } from '#nemesis/world/world';
import { type ClusterUsage, withPeerBytes } from '#packages/core/metrics/usage';
import type { Network } from '../network/network.ts';
import type { NodeProcess } from '../node-process.ts';

/** The magic numbers of tmpfs, ramfs and FUSE, whose writes the kernel does not charge to the writer as disk I/O. */
const unaccounted = new Set([0x01021994, 0x858458f6, 0x65735546]);

export const accountsWrites = (folder: string): boolean =>
  !unaccounted.has(statfsSync(folder).type);

export async function clusterUsage(
  children: ReadonlyMap<Node, NodeProcess>,
  network: Network,
  countsDisk: boolean,
): Promise<ClusterUsage> {
  const nodes = [...children]
    .filter(([, child]) => child.hasStarted)
    .map(
      ([node, child]) =>
        [node, { ...child.usage(), ...(!countsDisk && { diskBytes: undefined }) }] as const,
    );
  // A failure of the proxy server is reported elsewhere.
  const bytes = await network.peerBytes().catch(() => undefined);
  return { nodes: withPeerBytes(nodes, bytes?.sent), unattributedBytes: bytes?.unattributed };
}
