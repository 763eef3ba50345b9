/** Inspects the timed waits of a process: those that follow its clock, and those that cannot. */

import { big64, struct } from '../struct-layout/struct.ts';
import { preloadLibrary } from './blob/built-preload.ts';
import { Memory, mapsOf } from './memory.ts';
import { libraryName } from './preload.ts';
import { type BlockedCall, callOf, threadsOf } from './threads.ts';

const inMs = (at: number) => (args: readonly bigint[]) => BigInt.asIntN(32, args[at] ?? 0n) > 0n;
const atAddress = (at: number) => (args: readonly bigint[]) => args[at] !== 0n;
const always = () => true;

/**
 * The system calls of x86-64 that can wait for a time, and whether their arguments ask for that.
 */
const waits = new Map<number, readonly [string, (args: readonly bigint[]) => boolean]>([
  [7, ['poll', inMs(2)]],
  [23, ['select', atAddress(4)]],
  [35, ['nanosleep', always]],
  [202, ['futex', atAddress(3)]],
  // After SIGSTOP and SIGCONT, this continues a poll, a sleep or a futex wait.
  [219, ['restart_syscall', always]],
  [230, ['clock_nanosleep', always]],
  [232, ['epoll_wait', inMs(3)]],
  [270, ['pselect6', atAddress(4)]],
  [271, ['ppoll', atAddress(2)]],
  [281, ['epoll_pwait', inMs(3)]],
  // Its timeouts are in a ring buffer, and cannot be seen.
  [426, ['io_uring_enter', always]],
  [441, ['epoll_pwait2', atAddress(3)]],
]);

/** The name of the system call, if it waits with a timeout. */
export function timedWaitOf({ number, args }: BlockedCall): string | undefined {
  const [name, hasTimeout] = waits.get(number) ?? [];
  return hasTimeout?.(args) ? name : undefined;
}

/** The library slices none of these, even in the C library. */
const neverSliced = ['io_uring_enter', 'epoll_pwait2'];

/** `struct counters` of `blob/preload.h`. */
const counters = struct({ driftedWaits: big64, periodicTimers: big64 });

export interface TimedWaits {
  /** How many slices of waits have run at a rate other than 1, since the process started. */
  readonly drifted: number;
  /** Why some timers keep true time, as a clause about the process. */
  readonly whyTrueTime: string | undefined;
}

function filesOf(pid: number) {
  return [...mapsOf(pid).matchAll(/^([0-9a-f]+)-([0-9a-f]+) .*\/(.+)$/gm)].map(
    ([, start = '', end = '', name = '']) => ({
      start: Number.parseInt(start, 16),
      end: Number.parseInt(end, 16),
      name,
    }),
  );
}

/** A timed wait that a thread is in, unless the code in one of `files` has sliced it. */
function directWait(pid: number, files: ReturnType<typeof filesOf>): string | undefined {
  return threadsOf(pid)
    .map((thread) => {
      const call = callOf(thread);
      if (typeof call !== 'object') return undefined;
      const wait = timedWaitOf(call);
      if (wait === undefined || neverSliced.includes(wait)) return wait;
      const at = call.programCounter;
      const caller = files.find(({ start, end }) => at >= start && at < end)?.name ?? '';
      // The library's `syscall` slices only futexes.
      const isSliced = caller.startsWith(libraryName)
        ? wait === 'futex' || wait === 'restart_syscall'
        : /^(libc|libpthread|ld-musl)[.-]/.test(caller);
      return isSliced ? undefined : wait;
    })
    .find(Boolean);
}

/** Throws if the process has exited. It does not apply to Go, which `GoTimers` serves. */
export function timedWaitsOf(pid: number): TimedWaits {
  const files = filesOf(pid);
  const library = files.find(({ name }) => name.startsWith(libraryName));
  if (library === undefined) {
    const wait = directWait(pid, []);
    return { drifted: 0, whyTrueTime: wait && `waits in ${wait} without ${libraryName}` };
  }
  using memory = new Memory(pid, 'r');
  const { driftedWaits, periodicTimers } = counters.decode(
    memory.read(library.start + preloadLibrary.counters, counters.sizeof),
  );
  const direct = directWait(pid, files);
  const periodic = periodicTimers > 0n ? "uses a periodic timer of the kernel's" : undefined;
  return {
    drifted: Number(driftedWaits),
    whyTrueTime: direct === undefined ? periodic : `waits in a direct system call (${direct})`,
  };
}
