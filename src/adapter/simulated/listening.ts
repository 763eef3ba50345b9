/**
 * The default readiness check of a simulated node. It asks the simulated kernel for a listener,
 * because connections for polls would be about as many as all others, and many servers start a
 * thread for each.
 */

import type { Address } from '#packages/core/address';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { Mistake } from '../mistakes.ts';

/** Returns a check that resolves if a connection to the address would be accepted. */
export const listensAt =
  ({ network, harness }: Simulation) =>
  async ({ host, port }: Address): Promise<void> => {
    const machine = network.machineAt(harness.machine, host, port, false);
    if (!network.isListening(machine, port))
      throw new Mistake(`nothing listens at ${host}:${port}`);
  };
