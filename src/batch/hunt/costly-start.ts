/**
 * Decides whether a hunt's tests share one start of the cluster, by branching from a checkpoint.
 * That pays only if a start is costly, which the hunt's probe (a trial run) measures.
 */

import type { ProgramRun } from '../../run/programs/jobs.ts';
import { hasJvm } from './generate/costly-clients.ts';
import { declaredSpace } from './generate/declared.ts';
import type { HuntSubject } from './subject.ts';

/** A start is costly from this many simulated system calls, or this much CPU time. */
const costly = { steps: 20_000, cpuMs: 1000 };

/** Another machine may be this many times slower, and may therefore decide differently. */
const speedRange = 2;

/**
 * Whether tests should share one start of the cluster: as declared, or by the steps or the CPU time
 * of a probed start. Where CPU time decides, `onNote` tells how to get the same tests on every
 * machine.
 */
export function isStartCostly(
  subject: HuntSubject,
  probed: Partial<Pick<ProgramRun, 'startSteps' | 'startCpuMs' | 'host'>>,
  onNote: ((message: string) => void) | undefined,
): boolean {
  const { startSteps = 0, startCpuMs = 0, host } = probed;
  // This is the adapter's field `hunt`, or undefined for a built-in algorithm.
  const space = declaredSpace(subject);
  if (space?.sharedStart !== undefined) return space.sharedStart;
  if (startSteps >= costly.steps || hasJvm(host)) return true;
  if (space === undefined || subject.systemFile === undefined) return false;
  const isCostly = startCpuMs >= costly.cpuMs;
  if (speedRange * startCpuMs >= costly.cpuMs) {
    onNote?.(
      `a start takes ${Math.round(startCpuMs)} ms of CPU time, so tests ${isCostly ? 'share' : 'do not share'} it; set \`hunt.sharedStart: ${isCostly}\` to get the same tests on every machine`,
    );
  }
  return isCostly;
}
