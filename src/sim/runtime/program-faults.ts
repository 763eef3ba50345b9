/** The faults that act on the simulated nodes of a user's program. */

import type { DamagedNodes } from '#nemesis/world/damaged-nodes';
import type { Meters } from '#nemesis/world/meters';
import { type FaultSurface, faultSurface } from '../world.ts';
import type { Simulation } from './kernel/simulation.ts';
import type { ProgramNode } from './node.ts';
import { programMeters } from './program-meters.ts';

export function programFaults(
  simulation: Simulation,
  nodes: ReadonlyMap<string, ProgramNode>,
  damaged: DamagedNodes,
): FaultSurface & { readonly meters: Meters } {
  const { network, timeline } = simulation;
  const nodeOf = (name: string): ProgramNode => {
    const node = nodes.get(name);
    if (node === undefined) throw new RangeError(`no such node: ${name}`);
    return node;
  };
  const cutClients = network.cutClients.bind(network);
  const surface = faultSurface({
    nodeOf,
    damaged,
    network,
    cutClients,
    timeline,
    witness: undefined,
  });
  return {
    ...surface,
    meters: programMeters(simulation, nodeOf),
    disks: {
      ...surface.disks,
      choosesFiles: true,
      effects: async (node) => ({ ...nodeOf(node).disk.effects }),
      settle: async () => {
        for (const { disk } of nodes.values()) disk.settle();
      },
    },
  };
}
