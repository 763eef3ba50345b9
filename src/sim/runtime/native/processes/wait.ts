/** Waits for child processes. None is ever stopped or continued. */

import type { CallTable } from '../call.ts';
import { errno } from '../errors.ts';
import type { Task } from '../task.ts';
import type { Thread } from '../thread.ts';
import { discard } from './lifecycle.ts';
import { usageOf } from './limits.ts';
import { childInfo } from './signals.ts';
import { isSelected } from './table.ts';

const W = {
  NOHANG: 1,
  STOPPED: 2,
  EXITED: 4,
  CONTINUED: 8,
  NOWAIT: 0x100_0000,
  ALL: 0x4000_0000,
} as const;
const P = { ALL: 0, PID: 1, PGID: 2 } as const;
const commonOptions = W.NOHANG | W.STOPPED | W.CONTINUED | W.ALL;

/** `report` receives undefined if no child has exited and the call must not block. */
function waitFor(
  thread: Thread,
  selector: number,
  options: number,
  report: (child: Task | undefined) => number,
): number | undefined {
  const { task } = thread;
  return thread.wait(() => {
    let hasChild = false;
    for (const child of task.children) {
      if (!isSelected(child, selector, task)) continue;
      hasChild = true;
      if (child.status === undefined || !(options & W.EXITED)) continue;
      if (!(options & W.NOWAIT)) discard(child);
      return report(child);
    }
    if (!hasChild) return errno.ECHILD;
    return options & W.NOHANG ? report(undefined) : undefined;
  });
}

function selectorOf(type: number, id: number): number | undefined {
  if (type === P.ALL) return -1;
  if (type === P.PID && id > 0) return id;
  return type === P.PGID && id >= 0 ? -id : undefined;
}

export const waitCalls: CallTable<Thread> = {
  wait4(thread, pid, statusAt, options, usageAt) {
    if (options & ~commonOptions) return errno.EINVAL;
    return waitFor(thread, pid | 0, options | W.EXITED, (child) => {
      if (child?.status === undefined) return 0;
      if (statusAt !== 0) thread.memory.setInt32(statusAt, child.status);
      if (usageAt !== 0) thread.memory.write(usageAt, usageOf(child.guest.cpuNs));
      return child.pid;
    });
  },

  waitid(thread, type, id, infoAt, options, usageAt) {
    const selector = selectorOf(type | 0, id | 0);
    if (selector === undefined || options & ~(commonOptions | W.EXITED | W.NOWAIT))
      return errno.EINVAL;
    if (!(options & (W.EXITED | W.STOPPED | W.CONTINUED))) return errno.EINVAL;
    return waitFor(thread, selector, options, (child) => {
      if (infoAt !== 0) thread.memory.write(infoAt, child ? childInfo(child) : Buffer.alloc(32));
      if (usageAt !== 0) thread.memory.write(usageAt, usageOf(child?.guest.cpuNs ?? 0));
      return 0;
    });
  },
};
