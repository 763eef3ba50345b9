/* Sleeps, and waits for file descriptors, whose timeout is a span of the node's monotonic clock. */

#include "preload.h"

struct timeval { i64 seconds, microseconds; };
struct pollfd { int file; short events, happened; };

enum { sys_getsockopt = 55, sys_fcntl = 72, sol_socket = 1, so_rcvtimeo = 20, f_getfl = 3 };
enum { pollin = 1, o_nonblock = 04000, msg_dontwait = 0x40 };

static i64 left_until(i64 until) {
  i64 left = until - shown_ns(monotonic);
  return left > 0 ? left : 0;
}

/*
 * Evaluates `attempt` for one `slice` after another while it returns 0, until `span` ns have
 * passed. Declares its `result`, and the deadline `until`.
 */
#define SLICED(span, attempt) \
  i64 left = span, until = shown_ns(monotonic) + left; \
  int result; \
  do { \
    struct timespec slice = from_ns(slice_of(left)); \
    result = attempt; \
  } while (result == 0 && (left = left_until(until)) > 0)

int nanosleep(deadline span, struct timespec *unslept) {
  REAL(nanosleep, 0);
  if (!is_finite(span)) return real(span, unslept);
  SLICED(in_ns(span), real(&slice, 0));
  if (result != 0 && unslept != 0) *unslept = from_ns(left_until(until));
  return result;
}

int sleep_for(deadline span, struct timespec *unslept) {
  int before = errno, error = nanosleep(span, unslept) == 0 ? 0 : errno;
  errno = before;
  return error;
}

/* The C library's other sleeps do not call its exported nanosleep. */
int usleep(unsigned microseconds) {
  struct timespec span = from_ns(microseconds * 1000L);
  return nanosleep(&span, 0);
}

unsigned sleep(unsigned seconds) {
  struct timespec span = { seconds, 0 };
  return nanosleep(&span, &span) == 0 ? 0 : span.seconds;
}

int thrd_sleep(deadline span, struct timespec *unslept) {
  int error = sleep_for(span, unslept);
  return error == 0 ? 0 : error == eintr ? -1 : -2;
}

int ppoll(struct pollfd *files, unsigned long count, deadline span, const void *mask) {
  REAL(ppoll, 0);
  if (!is_finite(span)) return real(files, count, span, mask);
  SLICED(in_ns(span), real(files, count, &slice, mask));
  return result;
}

int poll(struct pollfd *files, unsigned long count, int ms) {
  REAL(poll, 0);
  if (ms <= 0) return real(files, count, ms);
  struct timespec span = from_ns(ms * millisecond);
  return ppoll(files, count, &span, 0);
}

/* _FORTIFY_SOURCE turns some calls of poll into this. */
int __poll_chk(struct pollfd *files, unsigned long count, int ms, unsigned long bytes) {
  REAL(__poll_chk, 0);
  return bytes / sizeof *files < count ? real(files, count, ms, bytes) : poll(files, count, ms);
}

/*
 * epoll counts whole ms, which is too coarse for a fast clock, so ppoll waits for a shorter slice.
 */
static int wait_below_ms(int epoll, deadline slice, const void *mask) {
  REAL(ppoll, 0);
  return in_ns(slice) < millisecond ? real(&(struct pollfd){ epoll, pollin, 0 }, 1, slice, mask) : 0;
}

int epoll_pwait(int epoll, void *events, int most, int ms, const void *mask) {
  REAL(epoll_pwait, 0);
  if (ms <= 0) return real(epoll, events, most, ms, mask);
  SLICED(ms * millisecond, wait_below_ms(epoll, &slice, mask) < 0 ? -1 : real(epoll, events, most, in_ns(&slice) / millisecond, mask));
  return result;
}

int epoll_wait(int epoll, void *events, int most, int ms) { return epoll_pwait(epoll, events, most, ms, 0); }

/* A timeout empties the sets of select, so each slice starts from a copy. */
static void copy_sets(volatile long *const to[3], volatile long *const from[3], int words) {
  for (int set = 0; set < 3; set += 1) {
    for (int word = 0; to[set] != 0 && from[set] != 0 && word < words; word += 1) to[set][word] = from[set][word];
  }
}

/* The copies are on the stack, so larger sets keep true time. */
enum { selected_max = 1 << 14 };

int pselect(int count, long *read, long *write, long *except, deadline span, const void *mask) {
  REAL(pselect, 0);
  if (!is_finite(span) || count < 0 || count > selected_max) return real(count, read, write, except, span, mask);
  int words = (count + 63) / 64;
  long saved[3][words + 1];
  volatile long *const sets[] = { read, write, except }, *const copies[] = { saved[0], saved[1], saved[2] };
  copy_sets(copies, sets, words);
  SLICED(in_ns(span), (copy_sets(sets, copies, words), real(count, read, write, except, &slice, mask)));
  return result;
}

/* Linux leaves the remaining time in the timeout. */
int select(int count, long *read, long *write, long *except, struct timeval *timeout) {
  REAL(select, 0);
  struct timespec span = { 0, 0 };
  if (timeout != 0 && (unsigned long)timeout->microseconds < 1UL << 32) {
    span = from_ns(timeout->microseconds * 1000);
    span.seconds += timeout->seconds;
  }
  if (!is_finite(&span)) return real(count, read, write, except, timeout);
  i64 until = shown_ns(monotonic) + in_ns(&span);
  int result = pselect(count, read, write, except, &span, 0);
  span = from_ns(left_until(until));
  *timeout = (struct timeval){ span.seconds, span.nanoseconds / 1000 };
  return result;
}

/*
 * Under a drift, waits for data until the socket's SO_RCVTIMEO has passed. Returns 0 if the
 * receive is to fail with `errno`.
 */
static int may_receive(int socket, int flags) {
  if (clock_rate() == unit_rate || flags & msg_dontwait) return 1;
  struct timeval timeout = { 0, 0 };
  unsigned bytes = sizeof timeout;
  call(sys_getsockopt, socket, sol_socket, so_rcvtimeo, (i64)&timeout, (i64)&bytes, 0);
  struct timespec span = { timeout.seconds, timeout.microseconds * 1000 };
  if (!is_finite(&span) || call(sys_fcntl, socket, f_getfl, 0, 0, 0, 0) & o_nonblock) return 1;
  int ready = ppoll(&(struct pollfd){ socket, pollin, 0 }, 1, &span, 0);
  if (ready == 0) errno = eagain;
  return ready > 0;
}

#define RECEIVE(name, parameters, ...) \
  i64 name parameters { \
    REAL(name, 0); \
    return may_receive(socket, flags) ? real(__VA_ARGS__) : -1; \
  }

RECEIVE(recv, (int socket, void *to, i64 bytes, int flags), socket, to, bytes, flags)
RECEIVE(recvfrom, (int socket, void *to, i64 bytes, int flags, void *from, void *size), socket, to, bytes, flags, from, size)
RECEIVE(recvmsg, (int socket, void *message, int flags), socket, message, flags)
