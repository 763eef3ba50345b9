/*
 * Waits with an absolute deadline. A program computes it from the patched clock, but the kernel
 * compares it with the true clock, so an unconverted wait would stall or return at once.
 */

#include "preload.h"

struct itimerspec { struct timespec interval, value; };

enum { sys_futex = 202, thrd_timedout = 4 };
enum { futex_command = 127, futex_wait = 0, futex_wait_bitset = 9, futex_realtime = 256 };

/*
 * For condition variables and timers, whose clock cannot be queried: the two clocks are decades
 * apart, so the nearer one is meant.
 */
static int clock_of(deadline until) {
  return is_finite(until) && in_ns(until) < shown_ns(realtime) / 2 ? monotonic : realtime;
}

/* The end of the next slice, on the true clock. */
static deadline slice_end(int clock, deadline until, struct timespec *end) {
  if (!is_finite(until)) return until;
  i64 slice = slice_of(in_ns(until) - shown_ns(clock));
  *end = from_ns(true_ns(clock) + slice);
  return end;
}

static int is_early(int clock, deadline until) { return is_finite(until) && shown_ns(clock) < in_ns(until); }

#define WAIT(name, parameters, clock, timed_out, ...) \
  int name parameters { \
    REAL(name, 0); \
    for (;;) { \
      struct timespec end; \
      deadline at = slice_end(clock, until, &end); \
      int result = real(__VA_ARGS__); \
      if (!(timed_out) || !is_early(clock, until)) return result; \
    } \
  }

#define LOCK(timed, clocked, timed_out) \
  WAIT(timed, (void *lock, deadline until), realtime, timed_out, lock, at) \
  WAIT(clocked, (void *lock, int clock, deadline until), clock, timed_out, lock, clock, at)

LOCK(pthread_mutex_timedlock, pthread_mutex_clocklock, result == etimedout)
LOCK(pthread_rwlock_timedrdlock, pthread_rwlock_clockrdlock, result == etimedout)
LOCK(pthread_rwlock_timedwrlock, pthread_rwlock_clockwrlock, result == etimedout)
LOCK(sem_timedwait, sem_clockwait, result != 0 && errno == etimedout)
WAIT(mtx_timedlock, (void *lock, deadline until), realtime, result == thrd_timedout, lock, at)
WAIT(pthread_timedjoin_np, (void *thread, void *value, deadline until), realtime, result == etimedout, thread, value, at)
WAIT(pthread_clockjoin_np, (void *thread, void *value, int clock, deadline until), clock, result == etimedout, thread, value, clock, at)

/*
 * A condition may be signalled between two slices, when nobody waits on it. Ending each slice with
 * a spurious wake-up would be legal, but a program that restarts its timeout after a wake-up would
 * then never time out. Signals are therefore counted, by a hash of the condition's address.
 */
static unsigned *signals_of(void *cond) {
  static unsigned signals[1 << 16];
  return &signals[(unsigned long)cond * 0x9e3779b97f4a7c15UL >> 48];
}

#define SIGNAL(name, version) \
  int name(void *cond) { \
    REAL(name, version); \
    __atomic_fetch_add(signals_of(cond), 1, __ATOMIC_SEQ_CST); \
    return real(cond); \
  }

SIGNAL(pthread_cond_signal, "GLIBC_2.3.2")
SIGNAL(pthread_cond_broadcast, "GLIBC_2.3.2")
SIGNAL(cnd_signal, 0)
SIGNAL(cnd_broadcast, 0)

#define CONDITION(name, version, parameters, which, timed_out, ...) \
  int name parameters { \
    REAL(name, version); \
    int used = which; \
    unsigned before = __atomic_load_n(signals_of(cond), __ATOMIC_SEQ_CST); \
    for (;;) { \
      struct timespec end; \
      deadline at = slice_end(used, until, &end); \
      int result = real(__VA_ARGS__); \
      if (result != timed_out || !is_early(used, until)) return result; \
      if (__atomic_load_n(signals_of(cond), __ATOMIC_SEQ_CST) != before) return 0; \
    } \
  }

CONDITION(pthread_cond_timedwait, "GLIBC_2.3.2", (void *cond, void *mutex, deadline until), clock_of(until), etimedout, cond, mutex, at)
CONDITION(pthread_cond_clockwait, 0, (void *cond, void *mutex, int clock, deadline until), clock, etimedout, cond, mutex, clock, at)
CONDITION(cnd_timedwait, 0, (void *cond, void *mutex, deadline until), realtime, thrd_timedout, cond, mutex, at)

int clock_nanosleep(int clock, int flags, deadline until, struct timespec *left) {
  REAL(clock_nanosleep, 0);
  int is_skewed = clock == realtime || clock == monotonic || clock == boottime || clock == tai;
  if (!is_skewed || !is_finite(until)) return real(clock, flags, until, left);
  if (!(flags & absolute)) return sleep_for(until, left);
  for (;;) {
    struct timespec end;
    int result = real(clock, flags, slice_end(clock, until, &end), left);
    if (result != 0 || !is_early(clock, until)) return result;
  }
}

/*
 * The kernel's timers cannot be sliced, so a setting must also be harmless after the drift. A fast
 * clock shortens a single expiry. A slow one does not extend it, and a period keeps true time.
 */
static struct itimerspec in_true_time(int flags, const struct itimerspec *setting) {
  if (!is_finite(&setting->value)) return *setting;
  if (is_finite(&setting->interval)) count(&process_clock_counters.periodic_timers);
  int clock = clock_of(&setting->value);
  i64 left = in_ns(&setting->value) - (flags & absolute ? shown_ns(clock) : 0), rate = clock_rate();
  if (left > 0 && rate > unit_rate) {
    count(&process_clock_counters.drifted_waits);
    left = (i64)((double)left * unit_rate / rate) + 1;
  }
  i64 ns = left + (flags & absolute ? true_ns(clock) : 0);
  return (struct itimerspec){ setting->interval, from_ns(ns < 1 ? 1 : ns) };
}

#define TIMER(name, version, timer_type) \
  int name(timer_type timer, int flags, const struct itimerspec *setting, struct itimerspec *old) { \
    REAL(name, version); \
    if (setting == 0) return real(timer, flags, setting, old); \
    struct itimerspec converted = in_true_time(flags, setting); \
    return real(timer, flags, &converted, old); \
  }

TIMER(timerfd_settime, 0, int)
TIMER(timer_settime, "GLIBC_2.3.3", void *)

/* A wake-up between two slices is not lost, because the next slice compares the word again. */
static i64 futex_until(i64 word, i64 operation, i64 value, int clock, deadline until, i64 bits) {
  for (;;) {
    struct timespec end;
    i64 result = call(sys_futex, word, operation, value, (i64)slice_end(clock, until, &end), 0, bits);
    if (result != -etimedout || !is_early(clock, until)) return result;
  }
}

/*
 * Rust, libstdc++ and Abseil wait on futexes through this. Allocators call it while they start, so
 * it must not use dlsym.
 */
i64 syscall(i64 number, i64 a, i64 b, i64 c, i64 d, i64 e, i64 f) {
  i64 result;
  if (number == sys_futex && (b & futex_command) == futex_wait_bitset) {
    result = futex_until(a, b, c, b & futex_realtime ? realtime : monotonic, (deadline)d, f);
  } else if (number == sys_futex && (b & (futex_command | futex_realtime)) == futex_wait && is_finite((deadline)d)) {
    struct timespec until = from_ns(shown_ns(monotonic) + in_ns((deadline)d));
    result = futex_until(a, b | futex_wait_bitset, c, monotonic, &until, -1);
  } else {
    result = call(number, a, b, c, d, e, f);
  }
  if ((unsigned long)result < -4095UL) return result;
  errno = (int)-result;
  return -1;
}
