/* Replaces the kernel's vDSO, so that most reads of the virtual clock cost no trap. */
#include <errno.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include "arch.h"
#include "clock.h"

#define LOCKS_PER_YIELD 4096

/* Takes the place of pthread_mutex_lock. The shim finds it as the entry point. */
int lock_mutex(void *mutex) {
  if (++SHARED->locks >= LOCKS_PER_YIELD) call_without_arguments(SYS_sched_yield);
  return SHARED->lock(mutex);
}

static long read_clock(int id) {
  if (take_quiet_read()) return take_reading(id);
  pass_scheduling_point(CLOCK_READ_NS);
  long value = take_reading(id);
  if (SHARED->now > SHARED->horizon || SHARED->polls > FREE_POLLS || drew_stall() || drew_yield()) call_without_arguments(SYS_reschedule);
  return value;
}

/* Returns a long, because glibc checks all 64 bits for an error. */
long VDSO(clock_gettime)(int id, struct timespec *out) {
  if (!is_clock(id)) return -EINVAL;
  *out = to_timespec(read_clock(id));
  return 0;
}

long VDSO(gettimeofday)(struct timeval *out, struct timezone *zone) {
  long ns = read_clock(CLOCK_REALTIME);
  if (out) *out = (struct timeval){ns / SECOND, ns % SECOND / 1000};
  if (zone) *zone = (struct timezone){0, 0};
  return 0;
}

long VDSO(time)(long *out) {
  long seconds = read_clock(CLOCK_REALTIME) / SECOND;
  if (out) *out = seconds;
  return seconds;
}

long VDSO(getcpu)(int *cpu, int *node) {
  if (cpu) *cpu = 0;
  if (node) *node = 0;
  return 0;
}
