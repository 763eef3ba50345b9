/**
 * The first shim of this worker. It forks the real process of every program, and makes the few
 * system calls that Node lacks.
 */

import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import host from 'node:process';
import { HarnessFailure } from '#packages/core/errors';
import { firstChannel } from '#packages/syscall-shim/protocol';
import { outside } from '../kernel/running.ts';
import { abi, architecture } from './arch/abi.ts';
import { Channel, pathForShim } from './shim/channel.ts';
import { loadCode } from './shim/temporary-code.ts';

const [WNOHANG, SEEK_DATA, SEEK_HOLE, AT_FDCWD] = [1, 3, 4, -100];

let started: Channel | undefined;

function start(): Channel {
  const pid = loadCode(abi.shim.code, (file) => {
    // Not detached: Linux schedules each session as a group, and would run other work between the
    // worker and its programs. The shim leaves the process group itself, and dies with the worker.
    const child = spawn(file, [String(host.pid)], { env: {}, stdio: 'ignore' });
    child.on('error', () => undefined).unref();
    return child.pid;
  });
  try {
    // Node cannot create a blocking pipe, so the shim does.
    const pause = new Int32Array(new SharedArrayBuffer(4));
    const isWaitingOrDead = (): boolean =>
      /\) [SZ]/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
    while (!existsSync(`/proc/${pid}/fd/${firstChannel.up}`) && !isWaitingOrDead()) {
      Atomics.wait(pause, 0, 0, 1);
    }
    return new Channel(pid, firstChannel.down, firstChannel.up);
  } catch (error) {
    const needs =
      'it needs /proc, seccomp filters and PR_SET_TSC, which Rosetta and other user-mode emulators lack';
    throw new HarnessFailure(`the system call shim does not start: ${needs} (${String(error)})`);
  }
}

export const hasLauncher = (): boolean => started !== undefined;

export function launcher(): Channel {
  started ??= outside(start);
  return started;
}

/** Why this machine cannot simulate native programs. */
export function nativeProblem(): string | undefined {
  if (host.platform !== 'linux' || host.arch !== architecture) {
    return `native programs are simulated only on x86-64 and ARM64 Linux, not on ${host.arch} ${host.platform}`;
  }
  try {
    const problem = abi.hostProblem(launcher);
    if (problem === undefined) launcher();
    return problem;
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * Collects ended processes, after waiting for the one with this pid. Those of a branch are left to
 * its worker.
 */
export function reap(pid?: number): void {
  if (pid !== undefined) launcher().realCall('wait4', [pid]);
  while (launcher().realCall('wait4', [-1, 0, WNOHANG]) > 0);
}

/** The parts of a sparse file that are not holes. */
export function dataRanges(hostPath: string): [start: number, end: number][] {
  const channel = launcher();
  const fd = channel.realCall('openat', [AT_FDCWD, pathForShim(hostPath)]);
  if (fd < 0) throw new HarnessFailure(`cannot open ${hostPath}: errno ${-fd}`);
  const ranges: [number, number][] = [];
  for (let at = channel.realCall('lseek', [fd, 0, SEEK_DATA]); at >= 0;) {
    const end = channel.realCall('lseek', [fd, at, SEEK_HOLE]);
    ranges.push([at, end]);
    at = channel.realCall('lseek', [fd, end, SEEK_DATA]);
  }
  channel.realCall('close', [fd]);
  return ranges;
}
