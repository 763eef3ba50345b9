/** Identifies what the native programs of a run took from the real machine. */

import { createHash } from 'node:crypto';
import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { cpu } from '../../sim/runtime/native/arch/cpu.ts';
import type { HostInputs } from '../../system-kind/simulated-system.ts';

const known = new Map<string, { readonly stamp: string; readonly hash: string }>();

function contentHash(path: string): string {
  const [hash, chunk] = [createHash('sha256'), Buffer.allocUnsafe(2 ** 18)];
  const fd = openSync(path, 'r');
  try {
    for (let size = readSync(fd, chunk); size > 0; size = readSync(fd, chunk)) {
      hash.update(chunk.subarray(0, size));
    }
  } finally {
    closeSync(fd);
  }
  return hash.digest('hex').slice(0, 16);
}

/** The names in a directory steer a program that lists it, as Python does for its imports. */
const listingHash = (path: string): string =>
  createHash('sha256').update(readdirSync(path).sort().join('/')).digest('hex').slice(0, 16);

function hashOf(path: string): string {
  try {
    const stats = statSync(path);
    if (stats.isDirectory()) return listingHash(path);
    const { ino, size, ctimeMs } = stats;
    const stamp = `${ino} ${size} ${ctimeMs}`;
    const last = known.get(path);
    const hash = last?.stamp === stamp ? last.hash : contentHash(path);
    known.set(path, { stamp, hash });
    return hash;
  } catch {
    return 'unreadable';
  }
}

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
