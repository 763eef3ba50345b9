/** The CPU time, memory and disk writes of a process tree, from /proc. */

import { readFileSync } from 'node:fs';
import { statFields } from '#packages/process-clock/proc';

export interface ProcessUsage {
  readonly cpuMs: number;
  readonly peakMemoryBytes: number;
  /** Undefined if the kernel does not account for I/O, or hides it. */
  readonly diskBytes: number | undefined;
}

interface Reading {
  readonly parent: number;
  readonly startTime: string | undefined;
  readonly cpuMs: number;
  /** Of the children that it has waited for. */
  readonly childCpuMs: number;
  /** Includes those children. */
  readonly diskBytes: number | undefined;
}

/** USER_HZ is 100 on every architecture that Node supports. */
export const msPerTick = 10;

/** Empty if the process is gone, or the file is not readable. */
export function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return '';
  }
}

function fieldIn(text: string, name: string): number | undefined {
  const at = text.indexOf(`\n${name}:`);
  return at === -1 ? undefined : Number.parseInt(text.slice(at + name.length + 2), 10);
}

/** Undefined if the process is gone. A zombie still has its totals. */
export function readProcess(pid: number): Reading | undefined {
  const fields = statFields(`/proc/${pid}/stat`);
  // In the state X, the kernel is adding the totals to the parent's.
  if (fields === undefined || fields[0] === 'X') return undefined;
  const userAndSystem = (at: number): number =>
    msPerTick * (Number(fields[at]) + Number(fields[at + 1]));
  return {
    parent: Number(fields[1]),
    startTime: fields[19],
    cpuMs: userAndSystem(11),
    childCpuMs: userAndSystem(13),
    diskBytes: fieldIn(procFile(pid, 'io'), 'write_bytes'),
  };
}

/**
 * Mapped files and shared memory count once, because the processes of one server share them.
 * High-water marks cover the time between samples.
 */
function residentBytes(pids: readonly number[]): number {
  let [anonymous, shared, highWater] = [0, 0, 0];
  for (const pid of pids) {
    const status = procFile(pid, 'status');
    const kib = (name: string): number => fieldIn(status, name) ?? 0;
    anonymous += kib('RssAnon');
    shared = Math.max(shared, kib('RssFile') + kib('RssShmem'));
    highWater = Math.max(highWater, kib('VmHWM'));
  }
  return 1024 * Math.max(anonymous + shared, highWater);
}

type Readings = ReadonlyMap<number, Reading>;

/**
 * Reads the processes until none has vanished since the previous pass. A child that is reaped
 * between its parent's reading and its own would count twice.
 */
function snapshot(pids: ReadonlySet<number>, read: typeof readProcess): Readings {
  const readings = new Map<number, Reading>();
  for (const pid of pids) {
    const reading = read(pid);
    if (reading !== undefined) readings.set(pid, reading);
  }
  if (pids.size === 1) return readings;
  const survivors = new Set(readings.keys().filter((pid) => read(pid) !== undefined));
  return survivors.size === pids.size ? readings : snapshot(survivors, read);
}

/**
 * By surviving process: what was already counted for its descendants that are gone. The kernel adds
 * it to the process that waits for them.
 */
function inherited(before: Readings, now: Readings) {
  const sums = new Map<number, { readonly cpuMs: number; readonly diskBytes: number }>();
  const isGone = (pid: number): boolean => before.has(pid) && !now.has(pid);
  for (const [pid, { cpuMs, childCpuMs, diskBytes = 0 }] of before) {
    if (!isGone(pid)) continue;
    let heir = pid;
    while (isGone(heir)) heir = (before.get(heir) as Reading).parent;
    const sum = sums.get(heir) ?? { cpuMs: 0, diskBytes: 0 };
    sums.set(heir, { cpuMs: sum.cpuMs + cpuMs + childCpuMs, diskBytes: sum.diskBytes + diskBytes });
  }
  return sums;
}

/** Returns a function that samples the tree and returns its totals, which outlast its processes. */
export function processMeter(
  members: () => readonly number[],
  read: typeof readProcess = readProcess,
): () => ProcessUsage {
  let before: Readings = new Map();
  let [cpuMs, peakMemoryBytes] = [0, 0];
  let diskBytes: number | undefined;
  return () => {
    const running = members();
    const now = new Map<number, Reading>();
    for (const [pid, reading] of snapshot(new Set([...before.keys(), ...running]), read)) {
      const old = before.get(pid);
      if (old && old.startTime !== reading.startTime) continue;
      now.set(pid, { ...reading, diskBytes: reading.diskBytes ?? old?.diskBytes });
    }
    const counted = inherited(before, now);
    for (const [pid, reading] of now) {
      const increase = (name: 'cpuMs' | 'childCpuMs' | 'diskBytes', known = 0): number =>
        Math.max(0, (reading[name] ?? 0) - (before.get(pid)?.[name] ?? 0) - known);
      cpuMs += increase('cpuMs') + increase('childCpuMs', counted.get(pid)?.cpuMs);
      if (reading.diskBytes === undefined) continue;
      diskBytes = (diskBytes ?? 0) + increase('diskBytes', counted.get(pid)?.diskBytes);
    }
    before = now;
    peakMemoryBytes = Math.max(peakMemoryBytes, residentBytes(running));
    return { cpuMs, peakMemoryBytes, diskBytes };
  };
}

/** The usage of two programs that ran one after the other. */
export function inSequence(
  first: ProcessUsage | undefined,
  second: ProcessUsage | undefined,
): ProcessUsage | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return {
    cpuMs: first.cpuMs + second.cpuMs,
    peakMemoryBytes: Math.max(first.peakMemoryBytes, second.peakMemoryBytes),
    diskBytes:
      first.diskBytes === undefined ? second.diskBytes : first.diskBytes + (second.diskBytes ?? 0),
  };
}
