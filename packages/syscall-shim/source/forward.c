/*
 * Passes a system call to the simulator, in as few round trips as possible. Nothing here changes a
 * call's result.
 */
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include "shim.h"

#define PROMISED_BYTES 65536
#define PROMISED_READ_BYTES (1L << 30)
#define PATH_PREFIX_BYTES 256
#define VECTOR_MAX 64

struct offer offer;

bool has_hint(long fd, int hint) { return (unsigned)fd < LIMIT_HINTS && SHARED->hints[(unsigned)fd] & hint; }

static void attach_path(long at) { attach(at, MIN(PATH_PREFIX_BYTES, PAGE - at % PAGE)); }

/* Returns the total size, or -1 if a part is missing. */
static long attach_vector(long at, unsigned count) {
  if (count > VECTOR_MAX || !attach(at, count * sizeof(struct iovec))) return -1;
  long total = 0;
  for (const struct iovec *part = (void *)at; count--; part++) {
    if (!attach((long)part->iov_base, part->iov_len)) return -1;
    total += part->iov_len;
  }
  return total;
}

static void attach_message(long at, bool has_data) {
  const struct msghdr *header = (void *)at;
  if (!attach(at, sizeof *header)) return;
  if (has_data) attach_vector((long)header->msg_iov, header->msg_iovlen);
  else attach((long)header->msg_iov, header->msg_iovlen * sizeof(struct iovec));
}

/* The memory that the simulator would otherwise ask for. */
static void attach_inputs(long number, const long *a) {
  switch (number) {
  case SYS_sendto:
    attach(a[1], a[2]);
    attach(a[4], (int)a[5]);
    break;
  case SYS_write: case SYS_pwrite64: case SYS_connect: case SYS_bind: attach(a[1], a[2]); break;
  case SYS_writev: case SYS_pwritev: attach_vector(a[1], a[2]); break;
  case SYS_readv: case SYS_preadv: attach(a[1], (int)a[2] * sizeof(struct iovec)); break;
  case SYS_sendmsg: case SYS_recvmsg: attach_message(a[1], number == SYS_sendmsg); break;
  case SYS_open: case SYS_stat: case SYS_lstat: case SYS_access: case SYS_readlink: attach_path(a[0]); break;
  case SYS_openat: case SYS_newfstatat: case SYS_statx: attach_path(a[1]); break;
  case SYS_accept: case SYS_accept4: case SYS_getsockname: case SYS_getpeername: attach(a[2], 4); break;
  case SYS_setsockopt: attach(a[3], (int)a[4]); break;
  case SYS_getsockopt: attach(a[4], 4); break;
  case SYS_epoll_ctl: attach(a[3], sizeof(struct epoll_event)); break;
  case SYS_epoll_pwait2: attach(a[3], sizeof(struct timespec)); break;
  case SYS_timerfd_settime: attach(a[2], sizeof(struct itimerspec)); break;
  case SYS_poll: case SYS_ppoll:
    attach(a[0], 8L * (int)a[1]);
    if (number == SYS_ppoll) attach(a[2], sizeof(struct timespec));
    break;
  case SYS_select: case SYS_pselect6:
    for (int set = 1; set <= 3; set++) attach(a[set], ((int)a[0] + 63L) / 64 * 8);
    attach(a[4], sizeof(struct timespec));
    break;
  }
}

static long output_size(long number, const long *a) {
  if (number != SYS_writev) return a[2];
  begin_request(number, a, -1);
  long size = attach_vector(a[1], a[2]);
  cancel_request();
  return size;
}

static bool attach_output(long number, const long *a) {
  return number == SYS_writev ? attach_vector(a[1], a[2]) >= 0 : attach(a[1], a[2]);
}

/* It keeps its place among the queued writes, one of which a crash may prevent. */
long queue_log(long number, const long *a) {
  long size = has_hint(a[0], HINT_IS_LOG) ? output_size(number, a) : -1;
  if (size <= 0) return size == 0 ? 0 : NOT_HANDLED;
  begin_request(number, a, size);
  if (attach_output(number, a) && keep_as_quiet()) return size;
  cancel_request();
  return NOT_HANDLED;
}

/* A write that is sure to succeed returns at once, and travels with the next round trip. */
static long queue_write(long number, const long *a) {
  if (!has_hint(a[0], HINT_TAKES_OUTPUT)) return NOT_HANDLED;
  long size = output_size(number, a);
  if (size <= 0 || size > PROMISED_BYTES - unsent_bytes()) return NOT_HANDLED;
  begin_request(number, a, size);
  if (!attach_output(number, a)) {
    cancel_request();
    return NOT_HANDLED;
  }
  if (!has_hint(a[0], HINT_TAKES_MORE_OUTPUT)) SHARED->hints[(unsigned)a[0]] &= ~HINT_TAKES_OUTPUT;
  return size;
}

/*
 * A read of all offered input returns at once. The simulator removes that input in the next round
 * trip.
 */
static long take_offer(long number, const long *a) {
  long size = offer.size;
  if (size == 0 || (int)a[0] != offer.fd || a[2] < size || a[2] > PROMISED_READ_BYTES) return NOT_HANDLED;
  if (number == SYS_recvfrom && (!offer.is_socket || a[4] || (int)a[3] & MSG_PEEK)) return NOT_HANDLED;
  if (!store(a[1], offer.bytes, size)) return NOT_HANDLED;
  begin_request(number, a, size);
  offer.size = 0;
  SHARED->hints[offer.fd] |= offer.hints_after;
  if ((u64)offer.epoll_fd < LIMIT_HINTS) SHARED->hints[offer.epoll_fd] |= HINT_NO_EVENTS;
  return size;
}

static long predict(long number, const long *a) {
  switch (number) {
  case SYS_recvfrom:
    if ((int)a[3] & ~(MSG_DONTWAIT | MSG_PEEK)) return NOT_HANDLED;
    /* fall through */
  case SYS_read: return a[2] > 0 && has_hint(a[0], HINT_NO_INPUT) ? -EAGAIN : take_offer(number, a);
  case SYS_sendto:
    if (a[4] || (int)a[3] & ~(MSG_DONTWAIT | MSG_NOSIGNAL)) return NOT_HANDLED;
    /* fall through */
  case SYS_write: case SYS_writev: return queue_write(number, a);
  case SYS_epoll_wait: case SYS_epoll_pwait:
    return (int)a[2] > 0 && (int)a[3] == 0 && has_hint(a[0], HINT_NO_EVENTS) ? 0 : NOT_HANDLED;
  default: return NOT_HANDLED;
  }
}

/* Such a call can wait for the next round trip, while other threads run. */
static bool will_block(long number, const long *a) {
  if (number == SYS_epoll_wait || number == SYS_epoll_pwait) return has_hint(a[0], HINT_NO_EVENTS);
  return number == SYS_fsync || number == SYS_fdatasync;
}

long forward(long number, const long *args) {
  long result = predict(number, args);
  if (result != NOT_HANDLED) return result;
  begin_request(number, args, -1);
  attach_inputs(number, args);
  block(IN_SIMULATOR, LIMIT_NEVER, 0);
  if (!will_block(number, args)) {
    long deadline = next_deadline();
    exchange(deadline > SHARED->horizon ? deadline : 0);
  }
  return current->registers[REG_RESULT];
}
