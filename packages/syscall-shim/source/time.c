/* Clocks, sleeps and the deadlines of other waits. */
#include <sys/time.h>
#include "shim.h"

/* Later times would overflow. */
#define SECONDS_MAX 8000000000L
/*
 * Go's monitor thread polls in sleeps of 20 us. Short sleeps in a row may end this late, unless the
 * process runs anyway.
 */
#define POLLING_SLACK_NS 1000000
/* In a Go program, once a poll has followed no other call. The monitor itself backs off as far. */
#define IDLE_SLACK_NS 10000000

/* How late a futex wait may time out, unless the process runs anyway. */
long timer_slack;

/* Blocks until the `timespec` at `time_at`, or for ever if that is null. */
long block_until(enum state state, long time_at, bool is_absolute, int clock, long timeout_result) {
  struct timespec time = {SECONDS_MAX, 0};
  if (time_at && !LOAD(time, time_at)) return -EFAULT;
  if (time.tv_sec < 0 || (u64)time.tv_nsec >= SECOND) return -EINVAL;
  long ns = MIN(time.tv_sec, SECONDS_MAX) * SECOND + time.tv_nsec - (is_absolute ? clock_value(clock) : 0);
  current->has_wall_deadline = is_absolute && is_wall_clock(clock) && SHARED->now + ns < LIMIT_NEVER;
  return block(state, SHARED->now + ns, timeout_result);
}

/* As on Linux, an absolute deadline on the wall clock follows its jumps. */
void set_wall_offset(long offset) {
  long jump = offset - SHARED->wall_offset;
  if (jump == 0) return;
  SHARED->wall_offset = offset;
  EACH_THREAD(t) if (t->state != FREE && t->has_wall_deadline) t->deadline -= jump;
}

static long sleep_on(int clock, bool is_absolute, long time_at, long remaining_at) {
  if (!is_clock(clock)) return -EINVAL;
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock < CLOCK_BOOTTIME) return NOT_HANDLED;
  long result = time_at ? block_until(SLEEPING, time_at, is_absolute, clock, 0) : -EFAULT;
  if (result < 0 || is_absolute) return result;
  current->remaining_at = remaining_at;
  bool was_idle = current->seen_calls == active_calls;
  current->seen_calls = active_calls;
  if (current->sleeps++ == 0) return 0;
  if (was_idle && timer_slack && current->deadline - SHARED->now < IDLE_SLACK_NS) current->slack = IDLE_SLACK_NS;
  else if (current->deadline - SHARED->now < POLLING_SLACK_NS) current->slack = POLLING_SLACK_NS;
  return 0;
}

static long read_time(long number, const long *a) {
  struct timespec time = to_timespec(take_reading(number == SYS_clock_gettime ? a[0] : CLOCK_REALTIME));
  struct timeval coarse = {time.tv_sec, time.tv_nsec / 1000};
  struct timezone utc = {0, 0};
  switch (number) {
  case SYS_clock_gettime: return !is_clock(a[0]) ? -EINVAL : STORE(a[1], time) ? 0 : -EFAULT;
  case SYS_gettimeofday: return (!a[0] || STORE(a[0], coarse)) && (!a[1] || STORE(a[1], utc)) ? 0 : -EFAULT;
  default: return !a[0] || STORE(a[0], time.tv_sec) ? time.tv_sec : -EFAULT;
  }
}

long time_call(long number, const long *a) {
  struct timespec resolution = {0, 1};
  switch (number) {
  case SYS_nanosleep: return sleep_on(CLOCK_MONOTONIC, false, a[0], a[1]);
  case SYS_clock_nanosleep: return sleep_on(a[0], a[1] & TIMER_ABSTIME, a[2], a[3]);
  case SYS_clock_getres: return !is_clock(a[0]) ? -EINVAL : !a[1] || STORE(a[1], resolution) ? 0 : -EFAULT;
  case SYS_clock_gettime: case SYS_gettimeofday: case SYS_time: return read_time(number, a);
  default: return NOT_HANDLED;
  }
}
