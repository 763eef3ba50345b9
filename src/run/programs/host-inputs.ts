/** Identifies what the native programs of a run took from the real machine. */

import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { cpu } from '../../sim/runtime/native/arch/cpu.ts';
import type { HostInputs } from '../../system-kind/simulated-system.ts';
import { hashOf } from '../program-files/file-hash.ts';

/**
 * Returns the CPU and the hashes of the host's files that a simulation depended on. Call it after
 * the run. Undefined if no native program ran.
 */
export function hostInputsOf({ nativeMachines, hostFiles }: Simulation): HostInputs | undefined {
  if (nativeMachines.size === 0) return undefined;
  const { model, features } = cpu.identity();
  const files = Object.fromEntries([...hostFiles].sort().map((path) => [path, hashOf(path)]));
  return { files, cpu: { model, features } };
}
