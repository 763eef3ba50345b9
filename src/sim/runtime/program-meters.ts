/** The evidence that faults reach a simulated program. Nothing bypasses the simulator. */

import type { Meters } from '#nemesis/world/meters';
import type { Counts } from '#packages/core/observation';
import type { Simulation } from './kernel/simulation.ts';
import type { Route } from './net/route.ts';
import type { ProgramNode } from './node.ts';

const trafficOf = (route: Route): Counts => ({
  'bytes sent': route.sentBytes,
  'connection attempts': route.connections,
  'connections cut': route.severed,
});

export function programMeters(
  { network, harness, nativeMachines }: Simulation,
  nodeOf: (name: string) => ProgramNode,
): Meters {
  return {
    links: async (links, only) =>
      links.map(({ from, to }) => {
        const [out, back] = [network.existingLink(from, to), network.existingLink(to, from)];
        const hasTcp = Boolean(out?.connections || back?.connections);
        return out === undefined || (only === 'tcp' && !hasTcp) ? {} : trafficOf(out);
      }),
    clients: async (nodes) =>
      nodes.map((node) => {
        const route = network.existingLink(harness.machine.name, node);
        return route === undefined ? {} : trafficOf(route);
      }),
    clockReads(node, clock) {
      const { machine } = nodeOf(node);
      // The shim serves the reads of a native program without a round trip.
      if (nativeMachines.has(machine)) return undefined;
      const { wall, monotonic } = machine.clockReads;
      return clock === 'wall' ? wall : wall + monotonic;
    },
    async disk(node) {
      const { effects, bytesAtRisk, written } = nodeOf(node).disk;
      return { ...effects, bytesAtRisk, isWritten: written.data || written.elsewhere };
    },
    hasStored: (node) => Object.values(nodeOf(node).disk.written).includes(true),
    avoidsDataDirectory(node) {
      const { data, elsewhere } = nodeOf(node).disk.written;
      return elsewhere && !data;
    },
  };
}
