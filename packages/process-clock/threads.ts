/**
 * Reads the states of a process's threads: whether all have halted after SIGSTOP, and where they
 * wait.
 */

import { readdirSync, readFileSync } from 'node:fs';

const tryRead = (path: string): string | undefined => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // The thread has exited.
    return undefined;
  }
};

/** The folder in /proc of each thread. */
export const threadsOf = (pid: number): readonly string[] => {
  try {
    return readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`);
  } catch {
    return [];
  }
};

/**
 * T, t: stopped. D: in uninterruptible sleep, and stops before it returns to user space. Z, X:
 * exited.
 */
const quiescentStates: readonly (string | undefined)[] = ['T', 't', 'D', 'Z', 'X', undefined];

/** The state follows the program name, which is in parentheses and may itself contain them. */
const stateOf = (stat: string | undefined): string | undefined =>
  stat?.slice(stat.lastIndexOf(')') + 2)[0];

/** Meaningful only after SIGSTOP was sent. */
export const isQuiescent = (pid: number): boolean =>
  threadsOf(pid).every((thread) => quiescentStates.includes(stateOf(tryRead(`${thread}/stat`))));

/** A thread that is not running, as /proc/PID/task/TID/syscall shows it. */
export interface BlockedCall {
  /** The number of its system call, or -1 if it is in none. */
  readonly number: number;
  readonly args: readonly bigint[];
  readonly programCounter: number;
}

/** Returns undefined for a thread that has exited. */
export function callOf(thread: string): BlockedCall | 'running' | undefined {
  const line = tryRead(`${thread}/syscall`)?.trim();
  if (line === undefined || line === '') return undefined;
  if (line === 'running') return line;
  const [number, ...rest] = line.split(' ');
  const args = rest.slice(0, -2).map(BigInt);
  return { number: Number(number), args, programCounter: Number(rest.at(-1)) };
}

/** Whether the thread waits for an event, and is not stopped. */
export const isSleeping = (thread: string): boolean => stateOf(tryRead(`${thread}/stat`)) === 'S';

/**
 * The program counter of each thread of a stopped process; undefined for a thread that is running.
 */
export const programCounters = (pid: number): readonly (number | undefined)[] =>
  threadsOf(pid)
    .flatMap((thread) => callOf(thread) ?? [])
    .map((call) => (call === 'running' ? undefined : call.programCounter));
