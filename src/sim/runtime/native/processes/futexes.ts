/**
 * Futexes that processes may share, and those that a thread releases when it ends. The shim handles
 * all waits and private futexes.
 */

import type { CallTable } from '../call.ts';
import { check, errno, errnoOf, fail, unsupported } from '../errors.ts';
import type { Guest } from '../guest.ts';
import { robust_list_head } from '../layouts.ts';
import type { Thread } from '../thread.ts';

const FUTEX = {
  WAKE: 1,
  REQUEUE: 3,
  CMP_REQUEUE: 4,
  WAKE_OP: 5,
  WAKE_BITSET: 10,
  WAITERS: 1 << 31,
  OWNER_DIED: 1 << 30,
  TID_MASK: 0x3fff_ffff,
} as const;
const anyBits = -1;
const robustHeadBytes = 24;
const robustLocksMax = 2048;

function wake(guest: Guest, at: number, most: number, bits: number): number {
  const region = guest.space.regionAt(at);
  if (region === undefined) return errno.EFAULT;
  if (!region.isShared) return guest.wakeFutex(at, most, bits);
  const position = region.offset + at - region.start;
  let woken = 0;
  for (const { guest: other, status } of guest.tree.table.tasks.values()) {
    for (const { object, start, end, offset } of status === undefined ? other.space.regions : []) {
      const alias = start + position - offset;
      if (object !== region.object || alias < start || alias >= end || woken >= most) continue;
      woken += other.wakeFutex(alias, most - woken, bits);
      other.tree.wake();
    }
  }
  return woken;
}

function releaseRobustLocks({ guest, memory, tid, robustListAt: head }: Thread): void {
  let entry = memory.int64(head);
  for (let count = 0; entry !== head && count < robustLocksMax; count += 1) {
    const lock = entry + memory.int64(head + robust_list_head.futex_offset.offset);
    const value = memory.int32(lock);
    if ((value & FUTEX.TID_MASK) === tid) {
      memory.setInt32(lock, (value & FUTEX.WAITERS) | FUTEX.OWNER_DIED);
      wake(guest, lock, 1, anyBits);
    }
    entry = memory.int64(entry);
  }
}

/** Like Linux, ignores bad pointers. */
export function releaseFutexes(thread: Thread): void {
  try {
    if (thread.clearTidAt !== 0) {
      thread.memory.setInt32(thread.clearTidAt, 0);
      wake(thread.guest, thread.clearTidAt, 1, anyBits);
    }
    if (thread.robustListAt !== 0) releaseRobustLocks(thread);
  } catch (error) {
    errnoOf(error);
  }
}

/** Changes the word as FUTEX_WAKE_OP encodes it, and returns the result of its comparison. */
function applyOperation({ memory }: Thread, at: number, encoded: number): boolean {
  const [given, bound] = [(encoded << 8) >> 20, (encoded << 20) >> 20];
  const isShift = encoded >> 31 !== 0;
  const operand = isShift ? 1 << given : given;
  const old = memory.int32(at);
  const values = [operand, old + operand, old | operand, old & ~operand, old ^ operand];
  memory.setInt32(at, values[(encoded >> 28) & 7] ?? fail('ENOSYS'));
  const results = [
    old === bound,
    old !== bound,
    old < bound,
    old <= bound,
    old > bound,
    old >= bound,
  ];
  return results[(encoded >> 24) & 15] ?? fail('ENOSYS');
}

export const futexCalls: CallTable<Thread> = {
  futex(thread, at, flags, count, otherCount, other, value) {
    const operation = flags & 127;
    const wakeAt = (address: number, most: number, bits = anyBits): number =>
      check(wake(thread.guest, address, Math.max(1, most | 0), bits));
    switch (operation) {
      case FUTEX.WAKE:
        return wakeAt(at, count);
      case FUTEX.WAKE_BITSET:
        return wakeAt(at, count, value | 0);
      case FUTEX.WAKE_OP: {
        if (other % 4 !== 0) return errno.EINVAL;
        const wakesOther = applyOperation(thread, other, value);
        return wakeAt(at, count) + (wakesOther ? wakeAt(other, otherCount) : 0);
      }
      case FUTEX.REQUEUE:
      case FUTEX.CMP_REQUEUE:
        if ((count | otherCount) < 0 || other % 4 !== 0) return errno.EINVAL;
        if (operation === FUTEX.CMP_REQUEUE && thread.memory.int32(at) !== (value | 0))
          return errno.EAGAIN;
        // Waiters must expect spurious wake-ups, so they are woken instead of moved.
        return wake(
          thread.guest,
          at,
          Math.min((count | 0) + (otherCount | 0), 2 ** 31 - 1),
          anyBits,
        );
      default:
        return unsupported(`the operation ${operation}`, 'ENOSYS');
    }
  },

  set_tid_address(thread, at) {
    thread.clearTidAt = at;
    return thread.tid;
  },

  set_robust_list(thread, at, size) {
    if (size !== robustHeadBytes) return errno.EINVAL;
    thread.robustListAt = at;
    return 0;
  },

  /**
   * One real thread needs no barriers. The query, 0, returns the commands: global, private and with
   * core synchronization.
   */
  membarrier(_, operation, flags) {
    if ((flags | 0) !== 0 || operation & ~0x7f || operation & (operation - 1)) return errno.EINVAL;
    return (operation | 0) === 0 ? 0x7f : 0;
  },
};
