/**
 * Runs a command and measures the CPU time of all its processes, including those that it never
 * waits for. Linux only.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';

const ticksPerSecond = 100;
const sampleMs = 200;

export const childrenOf = (pid: number): number[] =>
  readdirSync(`/proc/${pid}/task`).flatMap((task) =>
    readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8')
      .split(' ')
      .filter(Boolean)
      .map(Number),
  );

/**
 * Records the ticks of a process and its descendants. A process loses at most its last `sampleMs`.
 */
function sample(pid: number, ticks: Map<number, number>): void {
  try {
    const [name = '', rest = ''] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ');
    // Simulated programs and branches are too short-lived for sampling, but their launcher or their
    // checkpoint waits for them.
    const isLauncher = /\(dissent-(?:shim|checkpt)$/.test(name);
    const times = rest.split(' ').slice(11, isLauncher ? 15 : 13);
    ticks.set(
      pid,
      times.reduce((sum, one) => sum + Number(one), 0),
    );
    if (isLauncher) return;
    for (const child of childrenOf(pid)) sample(child, ticks);
  } catch {
    // It has just exited.
  }
}

const secondsIn = (ticks: ReadonlyMap<number, number>): number =>
  [...ticks.values()].reduce((sum, one) => sum + one, 0) / ticksPerSecond;

const ownTicks = new Map<number, number>();

/**
 * Of this process and its descendants. One that has exited keeps its last sample, so that the total
 * never decreases.
 */
export function ownCpuSeconds(): number {
  sample(process.pid, ownTicks);
  return secondsIn(ownTicks);
}

/** The signal interrupts the command. */
export async function withCpuTime(
  file: string,
  args: readonly string[],
  signal?: AbortSignal,
  onSample?: (cpuSeconds: number, child: ChildProcess) => void,
) {
  const startMs = performance.now();
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const interrupt = (): void => void child.kill('SIGINT');
  signal?.addEventListener('abort', interrupt);
  const ticks = new Map<number, number>();
  const timer = setInterval(() => {
    if (child.pid) sample(child.pid, ticks);
    onSample?.(secondsIn(ticks), child);
  }, sampleMs);
  const [stdout, stderr] = await Promise.all([
    child.stdout.setEncoding('utf8').toArray(),
    child.stderr.setEncoding('utf8').toArray(),
    once(child, 'close'),
  ]);
  clearInterval(timer);
  signal?.removeEventListener('abort', interrupt);
  return {
    stdout: stdout.join(''),
    stderr: stderr.join(''),
    exitCode: child.exitCode,
    cpuSeconds: secondsIn(ticks),
    wallSeconds: (performance.now() - startMs) / 1000,
  };
}

/** The ticks of a process's own threads, and of the children that it has waited for. */
function ticksOf(pid: number | 'self'): { own: number; waited: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  const sum = (at: number): number => Number(fields[at]) + Number(fields[at + 1]);
  return { own: sum(11), waited: sum(13) };
}

function treeTicks(pid: number): number {
  try {
    const { own, waited } = ticksOf(pid);
    return childrenOf(pid).reduce((sum, child) => sum + treeTicks(child), own + waited);
  } catch {
    // It has just exited.
    return 0;
  }
}

/**
 * Of all descendants of this process. Unlike sampling, this counts short-lived processes, but it
 * loses those that outlive their parent.
 */
export const descendantsCpuSeconds = (): number =>
  (treeTicks(process.pid) - ticksOf('self').own) / ticksPerSecond;

/**
 * The resident memory of a process and its descendants. They share the pages of Node's executable,
 * so only the first process counts the pages of files.
 */
export function residentBytesOf(pid: number, field = 'VmRSS'): number {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const own = 1024 * Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1] ?? 0);
    return childrenOf(pid).reduce((sum, child) => sum + residentBytesOf(child, 'RssAnon'), own);
  } catch {
    // It has just exited.
    return 0;
  }
}
