/**
 * With autogroups, Linux shares the CPU equally among sessions, and `nice` only ranks the processes
 * within one. Each real node and each browser has its own session, so a session needs a niceness
 * too.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { getPriority } from 'node:os';

export function setSessionNiceness(pid: number, niceness: number): void {
  try {
    writeFileSync(`/proc/${pid}/autogroup`, `${niceness}`);
  } catch {
    // No autogroups, the process is gone, or a user other than root has hit the rate limit.
  }
}

export function sessionNiceness(pid: number): number | undefined {
  try {
    return Number(readFileSync(`/proc/${pid}/autogroup`, 'utf8').split(' ').at(-1));
  } catch {
    return undefined;
  }
}

/** Gives a detached child the niceness of this session. */
export function inheritPriority(pid: number | undefined): void {
  if (pid === undefined || getPriority() <= 0) return;
  const niceness = sessionNiceness(process.pid);
  if (niceness && sessionNiceness(pid) === 0) setSessionNiceness(pid, niceness);
}
