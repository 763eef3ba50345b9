/** The evidence of disk faults: the node keeps its state on the disk that they act on. */

import { type Miss, missed, type Observation, observed } from '#packages/core/observation';
import type { Observe } from '../fault.ts';
import type { DiskReading } from '../world/meters.ts';
import type { DiskTrouble, Node, World } from '../world/world.ts';
import { missedServer } from './processes.ts';
import { inBackground } from './reading.ts';

const useDataDirectory =
  "keep the node's files in its data directory (`{dir}` or `cwd: '{dir}'` in an adapter, DISSENT_DATA_DIR for a Maelstrom node), and name logs in `logs.files`; if its state is in memory by design, set `excludeFaults: [power-loss]`";

async function readDisks({ meters }: World, nodes: readonly Node[]): Promise<DiskReading[]> {
  const readings = await Promise.all(nodes.map(async (node) => meters?.disk?.(node)));
  return readings.filter((reading) => reading !== undefined);
}

const total = (
  disks: readonly DiskReading[],
  count: 'failed' | 'delayed' | 'bytesAtRisk',
): number => disks.reduce((sum, disk) => sum + disk[count], 0);

/**
 * `observe` decides unless the state is known to be out of reach. It is told whether the state may
 * be, since the search for stray files is not exhaustive.
 */
async function unlessElsewhere(
  world: World,
  nodes: readonly Node[],
  observe: (mayBeElsewhere: boolean) => Observation,
): Promise<Observation> {
  const wrapper = missedServer(world, nodes);
  if (wrapper !== undefined) return wrapper;
  const found = await Promise.all(nodes.map(async (node) => world.meters?.strayFiles?.(node)));
  const i = found.findIndex((files) => files?.length);
  if (i === -1) return observe(found.some((files) => files !== undefined));
  const cause = `${nodes[i]} keeps files outside its data directory, where disk faults do not reach: ${found[i]?.slice(0, 3).join(', ')}`;
  return missed({ cause, remedy: useDataDirectory });
}

const unwritten = (nodes: readonly Node[]): Miss => ({
  cause: `${nodes.join(', ')} wrote nothing to the data directory during the workload`,
  remedy: useDataDirectory,
});

/** Call it while the nodes are down. A disk on which everything was synced has passed the test. */
export function watchPowerLoss(world: World, nodes: readonly Node[]): Observe {
  const atLoss = inBackground(readDisks(world, nodes));
  const hasSurvivor = world.nodes.some((node) => !nodes.includes(node));
  return async () => {
    const used = (await atLoss).filter(({ isWritten }) => isWritten);
    const counts = { 'disks in use': used.length, 'bytes at risk': total(used, 'bytesAtRisk') };
    // State that outlives all nodes is not in their memory.
    return unlessElsewhere(world, nodes, (mayBeElsewhere) =>
      observed(counts, {
        ...unwritten(nodes),
        ...((hasSurvivor || !mayBeElsewhere) && { isOptional: true }),
      }),
    );
  };
}

function noCalls(nodes: readonly Node[], trouble: DiskTrouble): Miss {
  // A system may sync rarely by design.
  const needsSync = trouble.kind === 'slow' || trouble.only === 'fsync';
  return {
    cause: `${nodes.join(', ')} did not ${needsSync ? 'sync' : 'write to'} the disk during the fault`,
    remedy: 'let the fault last longer, or raise --rate',
    ...(needsSync ? { isOptional: true } : { mayBeChance: true }),
  };
}

/** Call it before the fault is applied. The counts include those of overlapping faults. */
export function watchDiskCalls(
  world: World,
  nodes: readonly Node[],
  trouble: DiskTrouble,
): Observe {
  const first = inBackground(readDisks(world, nodes));
  return async () => {
    const [before, after] = [await first, await readDisks(world, nodes)];
    const counts =
      trouble.kind === 'slow'
        ? { 'syncs delayed': total(after, 'delayed') - total(before, 'delayed') }
        : { 'I/O calls failed': total(after, 'failed') - total(before, 'failed') };
    const ifNone: Miss = after.some(({ isWritten }) => isWritten)
      ? noCalls(nodes, trouble)
      : { ...unwritten(nodes), isOptional: true };
    return unlessElsewhere(world, nodes, () => observed(counts, ifNone));
  };
}

/** Call it while the corrupted nodes are down. */
export function watchDamage(world: World, nodes: readonly Node[]): Observe {
  const used = nodes.filter((node) => !world.meters?.avoidsDataDirectory?.(node));
  return () =>
    unlessElsewhere(world, nodes, () =>
      observed({ 'disks corrupted': used.length }, unwritten(nodes)),
    );
}
