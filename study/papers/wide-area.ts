/** How long clients wait in a cluster that spans continents. */

import { delayLinks } from '../../nemesis/world/regions.ts';
import type { Node } from '../../nemesis/world/world.ts';
import type { Call } from '../../packages/core/client/connection.ts';
import type { Regions } from '../../packages/core/regions.ts';
import { SimCluster, simOptionsSchema } from '../../src/builtin/sim/index.ts';
import { nodeNames } from '../../src/run/spec/build-spec.ts';
import { simulatedProgram } from './program.ts';

const none = { min: 0, mean: 0 };

/** The mean latency of a read followed by a write, for one client per node with its own key, ms. */
export function readThenWrite(
  system: string,
  regions: Regions,
  { leader, times }: { readonly leader?: Node; readonly times: number },
): Promise<ReadonlyMap<Node, number>> {
  const nodes = nodeNames(regions.nodes.length);
  const cluster = new SimCluster({
    nodes,
    spares: [],
    program: simulatedProgram(system, { heartbeatMs: 500, electionTimeoutMs: 3000 }),
    seed: 1,
    options: simOptionsSchema.parse({
      network: { latencyMs: none, clientLatencyMs: none },
      disk: { fsyncMs: none },
      clients: { attemptTimeoutMs: 10_000 },
    }),
  });
  return cluster.timeline.until(measure(cluster, { regions, leader, times }));
}

interface Wanted {
  readonly regions: Regions;
  readonly leader: Node | undefined;
  readonly times: number;
}

async function measure(cluster: SimCluster, { regions, leader, times }: Wanted) {
  const { links, nodes, operator } = cluster.world;
  await delayLinks(links, regions, nodes);
  const signal = new AbortController().signal;
  await cluster.timeline.sleepUntil(20e9, signal);
  if (leader !== undefined) {
    const said = await operator?.handOver(leader);
    if (said?.kind !== 'confirmed') throw new Error(`${leader} does not lead: ${said?.why}`);
    await cluster.timeline.sleepUntil(cluster.timeline.nowNs() + 5e9, signal);
  }
  const means = new Map<Node, number>();
  for (const node of nodes) means.set(node, await meanAt(cluster, node, times));
  return means;
}

async function meanAt(cluster: SimCluster, node: Node, times: number): Promise<number> {
  const connection = cluster.connect(node);
  const request = async (call: Call): Promise<void> => {
    const { kind } = await connection.call(call, 20_000);
    if (kind !== 'ok') throw new Error(`${call.f} at ${node}: ${kind}`);
  };
  const both = async (value: number): Promise<void> => {
    await request({ f: 'read', key: node });
    await request({ f: 'write', key: node, value });
  };
  // The first change of a key costs more.
  await both(0);
  const beginNs = cluster.timeline.nowNs();
  for (let i = 1; i <= times; i += 1) await both(i);
  connection.close();
  return (cluster.timeline.nowNs() - beginNs) / 1e6 / times;
}
