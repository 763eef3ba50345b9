/** Cluster plans for tests that start no processes. */

import type { Machine } from '#src/cluster/machine';
import { type ClusterPlan, type Placement, planCluster, portsNeeded } from '#src/cluster/plan';

/** All nodes on one machine. */
export function placesHere(nodes: readonly string[]): Placement {
  const here = { address: '127.0.0.1', path: (file: string) => file } as unknown as Machine;
  return { here, nodes: new Map(nodes.map((node) => [node, here])), listeners: [] };
}

/** Plans with `count` ports starting at 20000; by default, as many as needed. */
export function planHere(nodes: readonly string[], folder: string, count?: number): ClusterPlan {
  const places = placesHere(nodes);
  const length = count ?? portsNeeded(places, places.here);
  const ports = Array.from({ length }, (_, i) => 20_000 + i);
  return planCluster(places, new Map([[places.here, ports]]), folder, 'test');
}
