/** Splits the CPU time that `perf record` has sampled by process, and by the code that ran. */

import { execFileSync } from 'node:child_process';
import { address } from '#packages/syscall-shim/protocol';

const samplesPerSecond = 499;

/** Its times are those of `process.hrtime`. */
export const recordFlags: readonly string[] =
  `record -q -N -B -e cpu-clock -k mono -F ${samplesPerSecond}`.split(' ');

export const parts = ['program', 'shim', 'their Linux', 'worker', 'its Linux'] as const;
export type CpuSeconds = Record<(typeof parts)[number], number>;

function partOf(command: string, at: number): keyof CpuSeconds {
  const isLinux = at >= 2 ** 63;
  if (command !== 'dissent-shim') return isLinux ? 'its Linux' : 'worker';
  if (isLinux) return 'their Linux';
  return at >= address.shim ? 'shim' : 'program';
}

export function cpuSecondsIn(file: string, fromSeconds: number): CpuSeconds {
  const seconds = Object.fromEntries(parts.map((part) => [part, 0])) as CpuSeconds;
  const samples = execFileSync('perf', ['script', '-i', file, '-F', 'comm,time,ip'], {
    encoding: 'utf8',
    maxBuffer: 2 ** 30,
  });
  for (const [, command = '', time, at = ''] of samples.matchAll(/(\S+) +([\d.]+): +(\w+)/g)) {
    if (Number(time) >= fromSeconds)
      seconds[partOf(command, Number.parseInt(at, 16))] += 1 / samplesPerSecond;
  }
  return seconds;
}
