/**
 * One simulated test on injected platform parts: clients read and write during power losses and
 * partitions.
 */

import { builtinAlgorithms } from '#src/builtin/sim/algorithms';
import { PortableCluster } from '#src/builtin/sim/cluster';
import type { SimParts } from '#src/builtin/sim/parts';
import { simOptionsSchema } from '#src/sim/test-options';

const nodes = ['n1', 'n2', 'n3'];

const program = (algorithm: string) => ({
  algorithm,
  options: {},
  timing: { heartbeatMs: 20, electionTimeoutMs: 100 },
  limits: {
    maxBatchEntries: 16,
    maxInflight: 16,
    maxUncommitted: 4096,
    maxPendingReads: 4096,
    maxSessions: 100,
  },
});

export interface Ran {
  readonly traceHash: string | undefined;
  /** How many operations succeeded. */
  readonly ok: number;
  readonly events: number;
}

export async function run(algorithm: string, parts: SimParts): Promise<Ran> {
  const cluster = new PortableCluster(
    {
      nodes,
      program: program(algorithm),
      seed: 7,
      options: simOptionsSchema.parse({}),
      hash: true,
    },
    parts,
    builtinAlgorithms,
  );
  const { timeline, world } = cluster;
  const { signal } = new AbortController();
  let ok = 0;
  const client = async (node: string, key: string): Promise<void> => {
    const connection = cluster.connect(node);
    for (let value = 0; timeline.nowNs() < 5e9; value += 1) {
      const call = value % 2 === 0 ? { f: 'write', key, value } : { f: 'read', key };
      const outcome = await connection.call(call as Parameters<typeof connection.call>[0], 500);
      if (outcome.kind === 'ok') ok += 1;
      await timeline.sleepUntil(timeline.nowNs() + 5e6, signal);
    }
  };
  const faults = async (): Promise<void> => {
    for (const [i, node] of nodes.entries()) {
      await timeline.sleepUntil((i + 1) * 1e9, signal);
      const others = nodes.filter((other) => other !== node);
      await world.links.cut(
        'cut',
        others.map((to) => ({ from: node, to })),
        'hold',
      );
      await timeline.sleepUntil(timeline.nowNs() + 3e8, signal);
      await world.processes.kill('kill', node, 'lost');
      await world.links.heal('cut');
      await timeline.sleepUntil(timeline.nowNs() + 2e8, signal);
      await world.processes.release('kill');
    }
  };
  await timeline.until(Promise.all([...nodes.map((node, i) => client(node, `k${i}`)), faults()]));
  return { traceHash: cluster.traceHash(ok), ok, events: cluster.counters.events };
}
