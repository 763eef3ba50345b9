/**
 * The first shim of this worker. It forks the real process of every program, and makes the few
 * system calls that Node lacks.
 */

import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import host from 'node:process';
import { HarnessFailure } from '#packages/core/errors';
import { firstChannel } from '#packages/syscall-shim/protocol';
import { outside } from '../kernel/running.ts';
import { abi, architecture } from './arch/abi.ts';
import { Channel } from './shim/channel.ts';

const [WNOHANG, SEEK_DATA, SEEK_HOLE, AT_FDCWD] = [1, 3, 4, -100];

let started: Channel | undefined;

/** Undefined if the folder is read-only or mounted `noexec`. */
function spawnFrom(parent: string): number | undefined {
  let folder: string | undefined;
  try {
    folder = mkdtempSync(join(parent, 'dissent-shim-'));
    const file = join(folder, 'dissent-shim');
    writeFileSync(file, abi.shim.code, { encoding: 'base64', mode: 0o700 });
    // Not detached: Linux schedules each session as a group, and would run other work between the
    // worker and its programs. The shim leaves the process group itself, and dies with the worker.
    const child = spawn(file, [String(host.pid)], { env: {}, stdio: 'ignore' });
    child.on('error', () => undefined).unref();
    return child.pid;
  } catch {
    return undefined;
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
}

function start(): Channel {
  const folders = [tmpdir(), '/dev/shm', homedir()];
  let pid: number | undefined;
  for (const folder of folders) pid ??= spawnFrom(folder);
  if (pid === undefined) throw new HarnessFailure(`cannot execute a file in ${folders.join(', ')}`);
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

/** Collects ended processes. With `isLast` it waits for all, so every channel must be closed. */
export function reap(isLast: boolean): void {
  while (launcher().realCall('wait4', [-1, 0, isLast ? 0 : WNOHANG]) > 0);
}

/** The parts of a sparse file that are not holes. */
export function dataRanges(hostPath: string): [start: number, end: number][] {
  const channel = launcher();
  const fd = channel.realCall('openat', [AT_FDCWD, Buffer.from(`${hostPath}\0`)]);
  if (fd < 0) throw new HarnessFailure(`cannot open ${hostPath}: errno ${-fd}`);
  const ranges: [number, number][] = [];
  for (let at = channel.realCall('lseek', [fd, 0, SEEK_DATA]); at >= 0; ) {
    const end = channel.realCall('lseek', [fd, at, SEEK_HOLE]);
    ranges.push([at, end]);
    at = channel.realCall('lseek', [fd, end, SEEK_DATA]);
  }
  channel.realCall('close', [fd]);
  return ranges;
}
