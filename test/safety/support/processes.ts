/** Process inspection through /proc. Linux only. */

import { readdirSync, readFileSync } from 'node:fs';
import { isAlive, startTimeOf } from '#packages/process-clock/proc';

/** A process that cannot be mistaken for a later one with the same pid. */
export interface Seen {
  readonly pid: number;
  readonly startTime: string | undefined;
}

export const see = (pid: number): Seen => ({ pid, startTime: startTimeOf(pid) });

export const isStillThere = ({ pid, startTime }: Seen): boolean =>
  isAlive(pid) && startTimeOf(pid) === startTime;

function parentOf(pid: number): number | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
  } catch {
    return undefined;
  }
}

/** All live descendants of a process. */
export function descendantsOf(pid: number): readonly Seen[] {
  const all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
  const children = all.filter((other) => parentOf(other) === pid && isAlive(other));
  return children.flatMap((child) => [see(child), ...descendantsOf(child)]);
}

/**
 * Throws on a missing pid. Defaulting to 0 would make `process.kill` signal the test runner's
 * process group.
 */
export function known(pid: number | undefined): number {
  if (pid === undefined) throw new Error('there is no such process');
  return pid;
}
