/** The memory and the CPU time of this worker together with its programs. */

import { fstatSync, readFileSync } from 'node:fs';
import { availableParallelism, freemem, totalmem } from 'node:os';
import host from 'node:process';
import { sum } from '#packages/core/sum';
import { sharedFiles } from '../native/memory/shared-files.ts';
import { realProcesses } from '../native/shim/real-processes.ts';
import { reclaimableBytes } from './page-cache.ts';

const programPids = (): number[] => [...realProcesses].map(({ realPid }) => realPid);

function numberIn(pid: number, file: string, pattern: RegExp): number {
  try {
    return Number(pattern.exec(readFileSync(`/proc/${pid}/${file}`, 'latin1'))?.[1] ?? 0);
  } catch {
    // Some kernels have no scheduler statistics.
    return 0;
  }
}

/** What a checkpoint occupies once it shares no page with another process. */
export const simulationBytes = (): number =>
  sum([
    ...[host.pid, ...programPids()].map(
      (pid) => 1024 * numberIn(pid, 'status', /RssAnon:\s*(\d+)/),
    ),
    ...[...sharedFiles].map((fd) => 512 * fstatSync(fd).blocks),
  ]);

function workerCpuMs(): number {
  const { user, system } = host.cpuUsage();
  return (user + system) / 1000;
}

/** Without the programs that have ended. */
export const programsCpuMs = (): number =>
  sum(programPids().map((pid) => numberIn(pid, 'schedstat', /(\d+)/) / 1e6));

export const simulationCpuMs = (): number => workerCpuMs() + programsCpuMs();

const givenMb = Number.parseFloat(host.env['DISSENT_SIM_CHECKPOINT_MB'] ?? '');
const memoryBytes = Math.min(totalmem(), host.constrainedMemory() || Infinity);

/** Under a memory limit, Node counts the page cache as used. */
export const availableBytes = (): number =>
  Math.min(freemem(), host.availableMemory() + reclaimableBytes());

/** For the checkpoints of one worker. With a worker on each core, all take half of the memory. */
export const budgetBytes: number =
  givenMb >= 0 ? givenMb * 2 ** 20 : memoryBytes / 2 / availableParallelism();
