/** Small real clusters of built-in nodes for fault tests, optionally running a mutant. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { builtinProgram } from '#src/builtin/cluster/own-program';
import { defaultLimits, defaultTiming, type Timing } from '#src/builtin/consensus/algorithm';
import { connect } from '#src/builtin/node/client';
import type { NodeStatus } from '#src/builtin/node/protocol';
import { walFileName } from '#src/builtin/node/wal-files';
import { batchLocations } from '#src/builtin/node/wal-format';
import { type RealCluster, startCluster } from '#src/cluster/real-world';
import { mutantEnvironment } from '#test/mutants/children';
import { patienceMs, until } from './counting-cluster.ts';

export type OwnCluster = RealCluster<NodeStatus>;

export interface OwnOptions {
  readonly options?: Readonly<Record<string, unknown>>;
  readonly timing?: Timing;
  /** Id of a mutant. */
  readonly mutant?: string;
  /** Names for nodes that may join. */
  readonly spares?: readonly string[];
  /** A folder with the build that nodes run after an upgrade. */
  readonly upgradeTo?: string;
  /** Treats the nodes as an external program: no fault hooks, and data on the FUSE file system. */
  readonly isForeign?: boolean;
}

/** Three nodes that run Raft. */
export function startOwn(folder: string, wanted: OwnOptions = {}): Promise<OwnCluster> {
  const { options = {}, timing = defaultTiming, mutant, isForeign = false } = wanted;
  const { upgradeTo } = wanted;
  const settings = { options, timing, limits: defaultLimits };
  const own = builtinProgram({
    algorithm: 'raft',
    ...settings,
    ...(upgradeTo === undefined ? {} : { upgraded: () => ({ ...settings, program: upgradeTo }) }),
    seed: 5,
    trace: false,
  });
  const { devices: _, ...bare } = own;
  const program = isForeign ? { ...bare, disk: 'folder' as const } : own;
  return startCluster({
    nodes: ['n1', 'n2', 'n3'],
    ...(wanted.spares === undefined ? {} : { spares: wanted.spares }),
    program: {
      ...program,
      async command(...about) {
        const command = await program.command(...about);
        return mutant === undefined ? command : { ...command, env: mutantEnvironment(mutant) };
      },
    },
    folder,
    originNs: process.hrtime.bigint(),
    toxiproxy: 'embedded',
    signal: new AbortController().signal,
    seed: 5,
  });
}

/** Waits until all nodes agree on a leader. */
export const leaderOf = (cluster: OwnCluster, count = cluster.nodes.length): Promise<string> =>
  until('one leader known to all', async () => {
    const all = [...(await cluster.statuses()).values()];
    const [known] = all.map(({ leader }) => leader);
    return all.length === count && all.every(({ leader }) => leader === known) && known;
  });

/**
 * Waits until each log ends with a seal, which means that no I/O is in flight and every write is
 * durable. `folder` is the cluster's.
 */
export const quietDisks = (cluster: OwnCluster, folder: string): Promise<true> =>
  until('logs that are sealed', async () =>
    cluster.nodes.every((node) => {
      const log = readFileSync(join(folder, 'nodes', node, 'data', walFileName));
      return batchLocations(log).at(-1)?.records === 0;
    }),
  );

/** A register client that connects to a node through its client proxy. */
export function registerAt(cluster: OwnCluster, node: string) {
  const connection = connect(cluster.clientAddress(node));
  const expectOk = async (call: Parameters<typeof connection.call>[0]): Promise<unknown> => {
    const outcome = await connection.call(call, patienceMs);
    if (outcome.kind !== 'ok') throw new Error(`${call.f} at ${node}: ${outcome.error}`);
    return outcome.result;
  };
  return {
    write: (key: string, value: unknown) => expectOk({ f: 'write', key, value }),
    read: (key: string) => expectOk({ f: 'read', key }),
    /** Returns the outcome instead of throwing, within `timeoutMs`. */
    tryWrite: (key: string, value: unknown, timeoutMs: number) =>
      connection.call({ f: 'write', key, value }, timeoutMs),
    tryRead: (key: string, timeoutMs: number) => connection.call({ f: 'read', key }, timeoutMs),
    [Symbol.dispose]: () => connection.close(),
  };
}
