/*
 * Dispatches a system call. The shim handles those that concern only threads, because they are too
 * frequent for a round trip each.
 */
#include <linux/random.h>
#include "shim.h"

/*
 * A trap costs far more CPU time than a clock read, so a call that finds nothing counts as this
 * many polls.
 */
#define EMPTY_CALL_POLLS 20

u64 data_random;
long active_calls;

static long get_random(long at, u64 size, int flags) {
  if (flags & ~(GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE)) return -EINVAL;
  for (u64 done = 0; done < size; done += 8) {
    u64 bits = next_random(&data_random);
    if (!store(at + done, &bits, MIN(8, size - done))) return done ? (long)done : -EFAULT;
  }
  return size;
}

static bool is_program_range(u64 at, u64 size) {
  return (at >= ADDRESS_PROGRAM || size == 0) && at <= ADDRESS_SHIM && size <= ADDRESS_SHIM - at;
}

static long advise(long at, long size, int advice) {
  if (!is_program_range(at, size)) return -ENOMEM;
  switch (advice) {
  /* After a real MADV_FREE, the contents would depend on the host's memory pressure. */
  case MADV_FREE: return REAL(madvise, at, size, MADV_DONTNEED);
  case MADV_DONTNEED: case MADV_WIPEONFORK: case MADV_KEEPONFORK: case MADV_DONTFORK: case MADV_DOFORK:
    return REAL(madvise, at, size, advice);
  default: return NOT_HANDLED;
  }
}

static long poll_with_mask(long at, long size) { return (at ? use_temporary_mask(at, size) : 0) ?: NOT_HANDLED; }

static long select_with_mask(long at) {
  struct { long at, size; } mask = {0, 0};
  return at && !LOAD(mask, at) ? -EFAULT : poll_with_mask(mask.at, mask.size);
}

long local_call(long number, const long *a) {
  bool is_unpatched = number == SYS_mprotect || (number == SYS_mmap && a[3] & (MAP_ANONYMOUS | MAP_SHARED));
  if (is_unpatched && a[2] & PROT_EXEC) note_generated_code();
  switch (number) {
  case SYS_futex: return futex_call(a);
  case SYS_sched_yield: return yield();
  case SYS_getpid: return current->process->pid;
  case SYS_gettid: return current->tid;
  case SYS_getrandom: return get_random(a[0], a[1], a[2]);
  case SYS_mprotect: return is_program_range(a[0], a[1]) ? REAL(mprotect, a[0], a[1], a[2] & ~PROT_GROWSDOWN) : -ENOMEM;
  case SYS_madvise: return advise(a[0], a[1], a[2]);
  case SYS_ppoll: return poll_with_mask(a[3], a[4]);
  case SYS_epoll_pwait: case SYS_epoll_pwait2: return poll_with_mask(a[4], a[5]);
  case SYS_pselect6: return select_with_mask(a[5]);
  }
  long result = signal_call(number, a);
  if (result == NOT_HANDLED) result = time_call(number, a);
  return result == NOT_HANDLED ? arch_call(number, a) : result;
}

/* A closed connection counts, because a handler that ignores its errors never blocks again. */
static bool has_found_nothing(long number, long fd, long result) {
  switch (number) {
  case SYS_poll: case SYS_ppoll: case SYS_select: case SYS_pselect6: case SYS_wait4:
  case SYS_epoll_wait: case SYS_epoll_pwait: case SYS_epoll_pwait2:
    return result == 0;
  case SYS_read: case SYS_readv: case SYS_recvfrom: case SYS_recvmsg:
    return result == -EAGAIN || (result == 0 && has_hint(fd, HINT_IS_TCP));
  default: return result == -EAGAIN || result == -EPIPE;
  }
}

long system_call(long number) {
  const long args[] = CALL_ARGUMENTS(current->registers);
  if (number == SYS_reschedule) return 0;
  if (number == SYS_rt_sigreturn) return leave_handler();
  if (number != SYS_sched_yield) current->yields = 0;
  if (number != SYS_nanosleep && number != SYS_clock_nanosleep) {
    current->sleeps = 0;
    active_calls++;
  }
  long result = local_call(number, args);
  if (result == NOT_HANDLED) {
    result = forward(number, args);
    /*
     * A thread that transfers data is working, as in a long recovery, and must not be slowed
     * further.
     */
    if (result > 0) current->throttles = 0;
  }
  if (current->state != READY || !has_found_nothing(number, args[0], result)) return result;
  SHARED->polls += EMPTY_CALL_POLLS;
  /* Unlike epoll, these notice a signal even with a timeout of zero. */
  return (number == SYS_ppoll || number == SYS_pselect6) && due_signals(current) ? -EINTR : result;
}
