/** Resource limits and usage. Of the limits, only that on descriptors is enforced. */

import type { CallTable } from '../call.ts';
import { errno, noteIgnored } from '../errors.ts';
import { rlimit } from '../layouts.ts';
import { mainStack } from '../platform.ts';
import type { Thread } from '../thread.ts';
import { words } from '../words.ts';

export interface Limit {
  readonly soft: number;
  readonly hard: number;
}

export const RLIMIT = { FSIZE: 1, STACK: 3, CORE: 4, NOFILE: 7, NICE: 13, RTPRIO: 14 } as const;
const RUSAGE_CHILDREN = -1;
const unlimited = Number.POSITIVE_INFINITY;
const stackBytes = mainStack.end - mainStack.start;
const tickNs = 1e7;
/** A constant, because real usage differs from run to run. */
const residentKibibytes = 65_536;

const finiteLimits: Readonly<Record<number, Limit>> = {
  [RLIMIT.STACK]: { soft: stackBytes, hard: stackBytes },
  [RLIMIT.CORE]: { soft: 0, hard: unlimited },
  [RLIMIT.NOFILE]: { soft: 65_536, hard: 1_048_576 },
  [RLIMIT.NICE]: { soft: 0, hard: 0 },
  [RLIMIT.RTPRIO]: { soft: 0, hard: 0 },
};

export const defaultLimits: readonly Limit[] = Array.from(
  { length: 16 },
  (_, resource) => finiteLimits[resource] ?? { soft: unlimited, hard: unlimited },
);

/** A `struct rusage`. */
export function usageOf(cpuNs: number): Buffer {
  const user = [Math.floor(cpuNs / 1e9), Math.floor((cpuNs % 1e9) / 1000)];
  return Buffer.concat([words(...user, 0, 0, residentKibibytes)], 144);
}

const decode = (word: number): number => (word < 0 || word > 2 ** 52 ? unlimited : word);
const encode = (value: number): number => (value === unlimited ? -1 : value);

function prlimit64(
  thread: Thread,
  pid: number,
  resource: number,
  at: number,
  oldAt: number,
): number {
  const { task, memory } = thread;
  const { limits } = task.tree.table.find(task, pid);
  const old = limits[resource | 0];
  if (old === undefined) return errno.EINVAL;
  if (at !== 0) {
    const [soft, hard] = [
      decode(memory.int64(at)),
      decode(memory.int64(at + rlimit.rlim_max.offset)),
    ];
    if (soft > hard) return errno.EINVAL;
    if (hard > old.hard) return errno.EPERM;
    if ((resource | 0) === RLIMIT.FSIZE && soft !== unlimited)
      noteIgnored(thread, 'setrlimit with RLIMIT_FSIZE');
    limits[resource | 0] = { soft, hard };
  }
  if (oldAt !== 0) memory.write(oldAt, words(encode(old.soft), encode(old.hard)));
  return 0;
}

export const limitCalls: CallTable<Thread> = {
  prlimit64,
  getrlimit: (thread, resource, out) =>
    out === 0 ? errno.EFAULT : prlimit64(thread, 0, resource, 0, out),
  setrlimit: (thread, resource, at) =>
    at === 0 ? errno.EFAULT : prlimit64(thread, 0, resource, at, 0),

  getrusage({ memory, guest }, who, out) {
    if (Math.abs(who | 0) > 1) return errno.EINVAL;
    memory.write(out, usageOf((who | 0) === RUSAGE_CHILDREN ? 0 : guest.cpuNs));
    return 0;
  },

  times({ memory, guest, nowNs }, out) {
    if (out !== 0) memory.write(out, words(Math.floor(guest.cpuNs / tickNs), 0, 0, 0));
    return Math.floor(nowNs / tickNs);
  },
};
