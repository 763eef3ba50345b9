/*
 * The calls that a log statement makes: for its timestamp, its ids, its memory and its output. They
 * take no virtual time, draw no random number and cause no round trip, so a program runs the same
 * way at every log level.
 */
#include <sys/ioctl.h>
#include <sys/uio.h>
#include "shim.h"

/* Without another call in between. A longer run of them may be a loop that waits for something. */
#define QUIET_CALLS 10000
#define TIMESTAMP_WITHIN_BYTES 512
/* TCGETS2, which isatty uses from glibc 2.42 on. Its header conflicts with those of libc. */
#define GET_TERMIOS2 0x802c542a

/* In the pattern, 0 stands for any digit. */
static bool contains(const struct iovec *text, const char *pattern) {
  const char *start = text->iov_base, *end = start + MIN(text->iov_len, TIMESTAMP_WITHIN_BYTES);
  for (; start < end; start++) {
    const char *c = start, *wanted = pattern;
    while (*wanted && c < end && *wanted == (*c >= '0' && *c <= '9' ? '0' : *c)) c++, wanted++;
    if (!*wanted) return true;
  }
  return false;
}

/* A timestamp gives back the nanosecond that made its reading unique. */
static long write_log(long number, const long *a) {
  long size = queue_log(number, a);
  if (size <= 0) return size;
  if (SHARED->quiet_reads < QUIET_READS) SHARED->quiet_reads = 0;
  const struct iovec *text = number == SYS_writev ? (void *)a[1] : &(struct iovec){(void *)a[1], size};
  if (SHARED->has_read_wall && (contains(text, "00:00:00") || contains(text, "0000000000.0"))) {
    SHARED->has_read_wall = false;
    SHARED->wall_read_at--;
  }
  return size;
}

bool is_terminal_query(unsigned request) { return request == TCGETS || request == GET_TERMIOS2; }

static bool may_be_quiet(long number, const long *a) {
  switch (number) {
  case SYS_clock_gettime: case SYS_gettimeofday: case SYS_time: case SYS_getpid: case SYS_gettid:
  case SYS_mprotect: case SYS_madvise: case SYS_munmap: case SYS_mremap: case SYS_brk:
    return true;
  case SYS_mmap: return a[3] & MAP_ANONYMOUS;
  case SYS_ioctl: return is_terminal_query(a[1]) && has_hint(a[0], HINT_IS_LOG);
  case SYS_write: case SYS_writev: case SYS_fstat: case SYS_newfstatat: case SYS_fsync:
    return has_hint(a[0], HINT_IS_LOG);
  default: return false;
  }
}

static long perform(long number, const long *a) {
  if (number == SYS_write || number == SYS_writev) return write_log(number, a);
  long result = local_call(number, a);
  return result == NOT_HANDLED ? call_at_stop(number, a) : result;
}

bool take_quiet_call(void) { return current->quiet_calls++ < QUIET_CALLS; }

/* Returns false if the call must be made as a scheduling point. */
bool try_quiet_call(long number) {
  if (!SHARED->has_quiet_calls || number == SYS_reschedule) return false;
  const long args[] = CALL_ARGUMENTS(current->registers);
  if (!may_be_quiet(number, args)) {
    SHARED->quiet_reads = current->quiet_calls = 0;
    return false;
  }
  long result = take_quiet_call() ? perform(number, args) : NOT_HANDLED;
  if (result != NOT_HANDLED) current->registers[REG_RESULT] = result;
  return result != NOT_HANDLED;
}
