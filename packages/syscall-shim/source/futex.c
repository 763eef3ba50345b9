/* Futexes. Waits stay here; the simulator wakes those that processes may share. */
#include <linux/futex.h>
#include "shim.h"

static bool waits_on(const struct thread *t, long address) { return t->state == ON_FUTEX && t->futex == address; }

/* Linux promises no order among waiters, so the seed chooses. */
long futex_wake(long address, int most, int bits) {
  long woken = 0, count = threads_end - threads;
  struct thread *t = threads + next_random(&SHARED->random) % count;
  for (; count > 0 && woken < most; count--) {
    if (++t == threads_end) t = threads;
    if (!waits_on(t, address) || !(t->futex_bits & bits)) continue;
    wake(t, 0);
    woken++;
  }
  if (woken) favor_switch();
  return woken;
}

static long compare(long address, int expected) {
  int value;
  return !LOAD(value, address) ? -EFAULT : value == expected ? 0 : -EAGAIN;
}

static long futex_wait(const long *a, bool is_absolute, int bits) {
  int clock = a[1] & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  long result = block_until(ON_FUTEX, a[3], is_absolute, clock, -ETIMEDOUT);
  if (result != -ETIMEDOUT) return result;
  if (current->deadline > SHARED->horizon) current->slack = timer_slack;
  current->futex = a[0];
  current->futex_bits = bits;
  long error = compare(a[0], a[2]);
  if (error) wake(current, error);
  return error ? error : result;
}

static long requeue(long from, int wakes, int moves, long to) {
  if (wakes < 0 || moves < 0 || to % 4) return -EINVAL;
  long count = futex_wake(from, wakes, FUTEX_BITSET_MATCH_ANY);
  EACH_THREAD(t) {
    if (!waits_on(t, from) || moves-- <= 0) continue;
    t->futex = to;
    count++;
  }
  return count;
}

long futex_call(const long *a) {
  int operation = a[1] & FUTEX_CMD_MASK;
  int bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET ? a[5] : FUTEX_BITSET_MATCH_ANY;
  if (a[0] % 4 || bits == 0) return -EINVAL;
  if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) return futex_wait(a, operation == FUTEX_WAIT_BITSET, bits);
  if (!(a[1] & FUTEX_PRIVATE_FLAG)) return NOT_HANDLED;
  switch (operation) {
  case FUTEX_WAKE: case FUTEX_WAKE_BITSET: return futex_wake(a[0], (int)a[2] < 1 ? 1 : a[2], bits);
  case FUTEX_REQUEUE: return requeue(a[0], a[2], a[3], a[4]);
  case FUTEX_CMP_REQUEUE: return compare(a[0], a[5]) ?: requeue(a[0], a[2], a[3], a[4]);
  default: return NOT_HANDLED;
  }
}
