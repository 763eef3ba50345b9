/** Creates threads and child processes. */

import { command, limit } from '#packages/syscall-shim/protocol';
import { abi } from '../arch/abi.ts';
import type { CallTable } from '../call.ts';
import { abortRun, errno, hex, requireKnownFlags, unsupported } from '../errors.ts';
import { Guest } from '../guest.ts';
import { Task } from '../task.ts';
import { Thread } from '../thread.ts';
import { signals } from './signals.ts';

// biome-ignore format: a table
const CLONE = {
  SIGNAL: 0xff, VM: 0x100, FS: 0x200, FILES: 0x400, SIGHAND: 0x800, VFORK: 0x4000, THREAD: 0x1_0000,
  SYSVSEM: 0x4_0000, SETTLS: 0x8_0000, PARENT_SETTID: 0x10_0000, CHILD_CLEARTID: 0x20_0000,
  DETACHED: 0x40_0000, CHILD_SETTID: 0x100_0000, PIDFD: 0x1000,
} as const;

const threadFlags = CLONE.VM | CLONE.FS | CLONE.FILES | CLONE.SIGHAND | CLONE.THREAD;
const commonFlags =
  CLONE.SIGNAL | CLONE.SETTLS | CLONE.PARENT_SETTID | CLONE.CHILD_SETTID | CLONE.CHILD_CLEARTID;

/** Protects the host from a program that forks without end. */
const processesMax = 256;

function checkFlags(flags: number): void {
  if (flags & CLONE.THREAD) {
    requireKnownFlags(flags, commonFlags | threadFlags | CLONE.SYSVSEM | CLONE.DETACHED);
    if ((flags & threadFlags) !== threadFlags) unsupported(`the flags ${hex(flags)}`);
    return;
  }
  // Kernels without pidfds ignore that flag.
  requireKnownFlags(flags, commonFlags | CLONE.VM | CLONE.VFORK | CLONE.PIDFD);
  if ((flags & CLONE.SIGNAL) !== signals.SIGCHLD) unsupported('an exit signal other than SIGCHLD');
}

function childTask({ task, guest, io }: Thread, flags: number): Task {
  if (task.tree.guests.length >= processesMax) abortRun(`more than ${processesMax} processes`);
  return new Task(flags & CLONE.VM ? guest : new Guest(task.tree, guest), io.fork(), task);
}

function clone(
  parent: Thread,
  flags: number,
  stack = 0,
  parentTidAt = 0,
  childTidAt = 0,
  tls = 0,
): number | undefined {
  if (flags & CLONE.THREAD && !(flags & CLONE.SIGHAND)) return errno.EINVAL;
  checkFlags(flags);
  if (parent.guest.threads.size >= limit.threads) abortRun(`more than ${limit.threads} threads`);
  const task = flags & CLONE.THREAD ? parent.task : childTask(parent, flags);
  const tid = flags & CLONE.THREAD ? task.tree.table.nextId() : task.pid;
  const child = new Thread(task, tid, parent.name);
  const { channel } = child.guest;
  channel.queue(command.clone, task.pid, tid, stack, flags & CLONE.SETTLS ? tls : -1);
  if (child.guest !== parent.guest) {
    for (const copied of parent.guest.threads.keys()) channel.queue(command.endThread, copied);
  }
  if (flags & CLONE.PARENT_SETTID && parentTidAt !== 0) parent.memory.setInt32(parentTidAt, tid);
  if (flags & CLONE.CHILD_SETTID && childTidAt !== 0) child.memory.setInt32(childTidAt, tid);
  if (flags & CLONE.CHILD_CLEARTID) child.clearTidAt = childTidAt;
  if (!(flags & CLONE.VFORK)) return tid;
  const hasLeft = (): boolean => task.hasExecuted || task.status !== undefined;
  return parent.wait(() => (hasLeft() ? tid : undefined), { onSignal: 'defer' });
}

export const cloneCalls: CallTable<Thread> = {
  clone: abi.clonesTlsFirst
    ? (thread, flags, stack, parentTidAt, tls, childTidAt) =>
        clone(thread, flags, stack, parentTidAt, childTidAt, tls)
    : clone,
  fork: (thread) => clone(thread, signals.SIGCHLD),
  vfork: (thread) => clone(thread, CLONE.VM | CLONE.VFORK | signals.SIGCHLD),
};
