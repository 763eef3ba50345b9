/**
 * Checks that all threads of a process have halted after SIGSTOP, and reads their program counters.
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

const threadsOf = (pid: number): readonly string[] => {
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

/**
 * The program counter of each thread of a stopped process; undefined for a thread that is running.
 */
export const programCounters = (pid: number): readonly (number | undefined)[] =>
  threadsOf(pid).flatMap((thread) => {
    const line = tryRead(`${thread}/syscall`)?.trim();
    if (line === undefined || line === '') return [];
    return [line === 'running' ? undefined : Number(line.split(' ').at(-1))];
  });
