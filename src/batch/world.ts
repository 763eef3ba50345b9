/** Chooses the world of a measurement. */

import { BadInput } from '#packages/core/errors';
import { refuseNetworkInSimulation } from '../run/spec/network-of.ts';
import { worldKinds } from '../run/spec/worlds.ts';
import { systems } from '../systems/index.ts';

/**
 * By default `sim`, which is much faster, if all systems support it and no network is requested.
 * Throws BadInput for an unknown world, and for a network in simulation.
 */
export function worldOf(
  given: string | undefined,
  names: readonly string[],
  network?: string,
): 'real' | 'sim' {
  if (given !== undefined) {
    const world = worldKinds.get(given);
    if (world === undefined) throw new BadInput(`--world ${given}: allowed are sim, real`);
    if (!world.hasHosts) refuseNetworkInSimulation(network);
    return world.name;
  }
  const canBeSimulated = (name: string): boolean =>
    systems.get(name.replace(/:.*/, ''))?.simulated !== undefined;
  return network === undefined && names.every(canBeSimulated) ? 'sim' : 'real';
}
